"""What `scripts/bench-store` has measured, and the tables that compare two stores by it."""
import math
import statistics

# A table has fifty lines: with less, chance alone would put one of them behind in most runs.
CONFIDENCE = 0.99


class Line:
    """One figure of one store, with a value for each round."""

    def __init__(self, better, unit):
        self.better = better
        self.unit = unit
        self.values = []

    @property
    def median(self):
        return statistics.median(self.values)

    def ratios(self, other):
        """How many times better the other is, round by round; a round with a zero says nothing."""
        pairs = zip(other.values, self.values) if self.better == "more" else zip(self.values, other.values)
        return [above / below for above, below in pairs if above and below]

    def ratio(self, other):
        return statistics.median(self.ratios(other) or [math.nan])


class Figures(dict):
    """The lines of one store, by name."""

    def add(self, name, value, better, unit):
        self.setdefault(name, Line(better, unit)).values.append(value)

    def keep(self, rounds):
        for line in self.values():
            del line.values[rounds:]

    @property
    def record(self):
        """For JSON; the values of several rounds follow their median."""
        return {name: [line.median, line.better, line.unit, *([line.values] if len(line.values) > 1 else [])]
                for name, line in self.items()}


def bounds(ratios):
    """Two of the ratios between which their true median lies, whatever their distribution; None of too few.

    Each falls on either side of it as a coin does, so the binomial tail says how many to leave out at each end.
    """
    count = len(ratios)
    outside = tail = 0
    while (tail := tail + math.comb(count, outside) / 2**count) <= (1 - CONFIDENCE) / 2:
        outside += 1
    return (sorted(ratios)[outside - 1], sorted(ratios)[-outside]) if outside else None


def cell(value, width):
    return f"{value:{width},.0f}" if value >= 100 else f"{value:{width},.2f}"


def table(names, measured):
    """One line a figure; of two stores, with how much better the second is than the first."""
    is_pair = len(names) == 2
    print(f"{'':60}" + "".join(f"{name:>14}" for name in names) + (f"{'ratio':>10}" if is_pair else ""))
    ratios, spans = [], []
    for title in measured[0]:
        lines = [figures[title] for figures in measured]
        text = f"{title:54} {lines[0].unit:>5}" + "".join(cell(line.median, 14) for line in lines)
        if is_pair:
            ratios.append(lines[0].ratio(lines[1]))
            text += f"{ratios[-1]:10.2f}"
            if span := bounds(lines[0].ratios(lines[1])):
                spans.append(span)
                text += f"{span[0]:7.2f} to {span[1]:.2f}{'  behind' if span[1] < 1 else ''}"
        print(text)
    if spans:
        ahead, behind = sum(low > 1 for low, _ in spans), sum(high < 1 for _, high in spans)
        print(f"with {CONFIDENCE:.0%} confidence in each, {ahead} of {len(spans)} lines are ahead and {behind} behind"
              " (a ratio above 1 is better)")
    elif is_pair:
        print(f"{sum(ratio > 1 for ratio in ratios)} of {len(ratios)} lines are ahead (a ratio above 1 is better)")


def table_tls(names, plain, secured):
    """Two stores without TLS and with it, and how much of the ratio between them TLS leaves."""
    heads = "".join(f"{name:>9}" for name in names) + f"{'ratio':>7}"
    print(f"{'':43}{'plain text':>25}{'mutual TLS':>25}\n{'':43}{heads}{heads}{'kept':>7}")
    titles = list(plain[0])
    short = beyond = 0
    for title in titles:
        pairs = [[figures[title] for figures in side] for side in (plain, secured)]
        kept = Line.ratio(*pairs[1]) / Line.ratio(*pairs[0])
        is_short, is_beyond = not kept >= 0.8, kept > 1.2
        short, beyond = short + is_short, beyond + is_beyond
        print(f"{title:39} {pairs[0][0].unit:>3}"
              + "".join(f"{cell(one.median, 9)}{cell(other.median, 9)}{one.ratio(other):7.2f}" for one, other in pairs)
              + f"{kept:7.2f}{'  short' if is_short else '  beyond' if is_beyond else ''}")
    print(f"{len(titles) - short - beyond} of {len(titles)} ratios with TLS are within a fifth of those without;"
          f" {short} fall short, {beyond} go beyond")

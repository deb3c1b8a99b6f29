"""A program's manual page, made from what it and each of its commands answer to --help."""
import datetime
import re

from files import output

HEADING = re.compile(r"([A-Za-z][\w ]{0,40}):(?: (.*))?")
COMMANDS = ("commands", "subcommands")
# Commands that a program lists only after these words.
ASIDE = {"ternctl": [["--api-version", "2"]]}
VERBATIM = ("usage", "example")


def page(program, summary, others, release):
    date = datetime.datetime.fromtimestamp(release.time, datetime.timezone.utc).date()
    lines = [f'.TH {program.name.upper()} 1 {date} "Tern {release.version}" "Tern"', ".nr HY 0", ".nh", ".ad l"]
    lines += [".SH NAME", f"{program.name} \\- {summary}"]
    first, *commands = helps(program, [])
    commands += [command for words in ASIDE.get(program.name, []) for command in helps(program, words)]
    for title, body in first[1]:
        if any(body):
            lines += [f".SH {title.upper() or 'DESCRIPTION'}", *section(title, body)]
    for words, parts in commands:
        lines.append(f'.SH "{escaped(" ".join([program.name, *words]))}"')
        for title, body in parts:
            # What all commands take stands at the top already.
            if (title, body) not in first[1]:
                lines += ([f".SS {title.capitalize()}"] if title else []) + section(title, body)
    lines += [".SH SEE ALSO", ", ".join(f"\\fB{other}\\fR(1)" for other in others), ".PP"]
    return "\n".join(lines + ["The manual is in /usr/share/doc/tern/docs.", ""]).encode()


def helps(program, words):
    """The sections of a command's help, and after it those of the commands below it."""
    is_lab = not words and str(program).rpartition("/")[2] == "tern"
    parts = sections(output(program, "help", "all") if is_lab else output(program, *words, "--help"))
    yield words, parts
    for title, body in parts:
        if title.lower().endswith(COMMANDS):
            for name in re.findall(r"^  ([a-z][\w-]*)(?: |$)", "\n".join(body), re.MULTILINE):
                if name != "help" and name not in words:
                    yield from helps(program, [*words, name])


def sections(text):
    """Pairs of a heading and its lines; prose has no heading."""
    parts, is_fresh = [("", [])], True
    for line in text.splitlines():
        heading = HEADING.fullmatch(line) if is_fresh else None
        if heading and heading[1] == "OVERVIEW":
            parts[-1][1].append(heading[2])
        elif heading and (heading[2] is None or heading[1].isupper()):
            parts.append((heading[1], [" " * (len(heading[1]) + 2) + heading[2]] if heading[2] else []))
        else:
            parts[-1][1].append(line)
        is_fresh = not line
    return parts


def section(title, body):
    text = "\n".join(body).strip("\n")
    if title.lower() in VERBATIM:
        margin = min((len(line) - len(line.lstrip()) for line in body if line), default=0)
        return [".EX", *(escaped(line[margin:]) for line in text.splitlines()), ".EE"]
    lines = []
    for paragraph in text.split("\n\n") if text else []:
        if title and paragraph.startswith(" ") and not paragraph.startswith("  See '"):
            lines += items(paragraph)
        else:
            lines += [".PP", *(escaped(line) for line in paragraph.splitlines())]
    return lines


def items(paragraph):
    """Names, each with its text beside it or further in on the lines below."""
    lines = []
    # A default value that was folded belongs to its name.
    for line in re.sub(r"(?m)^(  --\S+ '[^'\n]*)\n +", r"\1 ", paragraph).splitlines():
        indent = len(line) - len(line.lstrip())
        if indent <= 2 or (indent <= 6 and line.lstrip().startswith("--") and indent != 4):
            # A name as wide as its column has one space before its text.
            name, *text = re.split(r"  +|(?<=>) (?=[A-Z])", line.strip(), maxsplit=1)
            lines += [".TP", f"\\fB{escaped(name)}\\fR", *map(escaped, text)]
        else:
            lines.append(escaped(line.strip()))
    return lines


def escaped(text):
    text = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq").replace("`", "\\(ga")
    text = "".join(letter if letter.isascii() else f"\\[u{ord(letter):04X}]" for letter in text)
    return "\\&" + text if text.startswith(".") else text

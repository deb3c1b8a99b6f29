/// A family of series, and how it is read off a member; `Metric.all` is the table of them.
struct Metric: Sendable {
    enum Kind: String, Sendable {
        case counter, gauge, histogram
    }

    let kind: Kind
    let name: String
    let help: String
    let read: @Sendable (Member) -> [Series]

    init(
        _ kind: Kind,
        _ name: String,
        _ help: String,
        each read: @escaping @Sendable (Member) -> [Series]
    ) {
        self.kind = kind
        self.name = name
        self.help = help
        self.read = read
    }

    /// One series of whole numbers, without labels.
    init(_ kind: Kind, _ name: String, _ help: String, _ read: @escaping @Sendable (Member) -> Int)
    {
        self.init(kind, name, help, each: { [Series([], read($0))] })
    }

    /// Appends its lines in Prometheus' text format; none while it has no series.
    func write(of member: Member, to text: inout String) {
        let all = self.read(member)
        guard !all.isEmpty else { return }
        text += "# HELP \(self.name) \(self.help)\n# TYPE \(self.name) \(self.kind.rawValue)\n"
        for series in all {
            for sample in series.samples {
                let labels = series.labels + (sample.bound.map { [("le", $0)] } ?? [])
                let list = labels.map { "\($0.name)=\"\($0.value)\"" }.joined(separator: ",")
                text +=
                    "\(self.name)\(sample.suffix)\(list.isEmpty ? "" : "{\(list)}") \(sample.value)\n"
            }
        }
    }
}

/// One number or one histogram, with its labels.
struct Series {
    /// Their values are the member's own words and numbers, in which nothing has to be escaped.
    typealias Labels = [(name: String, value: String)]

    fileprivate struct Sample {
        var suffix = ""
        var bound: String?
        var value: String
    }

    fileprivate let labels: Labels
    fileprivate let samples: [Sample]

    init(_ labels: Labels, _ value: Int) {
        self.labels = labels
        self.samples = [Sample(value: String(value))]
    }

    init(seconds: Double) {
        self.labels = []
        self.samples = [Sample(value: String(seconds))]
    }

    /// `unit` is in nanoseconds.
    init(_ labels: Labels, _ histogram: Histogram, unit: Int64 = 1_000_000_000) {
        // As Go writes it, since queries name a bucket by its text: `1`, not `1.0`.
        func text(_ nanoseconds: Int64) -> String {
            nanoseconds % unit == 0
                ? String(nanoseconds / unit) : String(Double(nanoseconds) / Double(unit))
        }
        var samples: [Sample] = []
        var count = 0
        for (bound, own) in zip(histogram.bounds.map(text) + ["+Inf"], histogram.counts) {
            count += own
            samples.append(Sample(suffix: "_bucket", bound: bound, value: String(count)))
        }
        samples.append(Sample(suffix: "_sum", value: text(histogram.sum)))
        samples.append(Sample(suffix: "_count", value: String(count)))
        self.labels = labels
        self.samples = samples
    }
}

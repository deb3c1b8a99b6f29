/// Which faults a silence is laid to, so that each is counted where it belongs.
///
/// Faults overlap, and one may last to the end of a run: what another one did meanwhile is not its
/// doing. A silence is laid to the faults that began while it lasted; if none did, to those that ended
/// then; and else to the last one before it that did either and was still felt.
struct Blame {
    private struct Change {
        var time: Int64
        var fault: Int
        var isStart: Bool
    }

    /// When faults began and ended, ascending.
    private let changes: [Change]
    /// From when to when each fault was felt: its window, and the recovery from it.
    private let felt: [Range<Int64>]

    init(windows: [Range<Int64>], felt: [Range<Int64>]) {
        self.felt = felt
        self.changes = windows.enumerated()
            .flatMap { fault, window in
                [
                    Change(time: window.lowerBound, fault: fault, isStart: true),
                    Change(time: window.upperBound, fault: fault, isStart: false),
                ]
            }
            .sorted { $0.time < $1.time }
    }

    /// The longest silence that is laid to each fault; nil where none is.
    ///
    /// They come ascending, so that a run's hundred thousand answers and ten thousand faults are each
    /// looked at once.
    func longest(of silences: some Sequence<Silence>) -> [Silence?] {
        var longest = [Silence?](repeating: nil, count: self.felt.count)
        func lay(_ silence: Silence, to fault: Int) {
            if silence.length > longest[fault]?.length ?? -1 { longest[fault] = silence }
        }
        // What began or ended before the silence, without the last ones that are felt no more.
        var past: [Change] = []
        var next = 0
        for silence in silences {
            while next < self.changes.count, self.changes[next].time < silence.time.lowerBound {
                past.append(self.changes[next])
                next += 1
            }
            let meanwhile = self.changes[next...].prefix { $0.time <= silence.time.upperBound }
            guard meanwhile.isEmpty else {
                let hasStart = meanwhile.contains(where: \.isStart)
                for change in meanwhile where change.isStart || !hasStart {
                    lay(silence, to: change.fault)
                }
                continue
            }
            while let last = past.last, !self.felt[last.fault].overlaps(silence.time) {
                past.removeLast()
            }
            if let last = past.last { lay(silence, to: last.fault) }
        }
        return longest
    }
}

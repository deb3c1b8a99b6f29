package import EtcdAPI

/// The keys of an election: a single key, or a queue below a prefix in which the oldest key leads.
package struct ElectionKeys: Sendable {
    package struct Entry: Sendable {
        package let stored: KeyValue
        /// The times of the run's clock between which it was last written.
        package let written: ClosedRange<Int64>
    }

    private let name: [UInt8]
    private let queuePrefix: [UInt8]
    private var entries: [[UInt8]: Entry] = [:]
    /// Once the single key has existed, the keys below it are no queue.
    private var isSingle = false

    package init(_ name: String) {
        self.name = Array(name.utf8)
        self.queuePrefix = Array((name.hasSuffix("/") ? name : name + "/").utf8)
    }

    /// The range that has all of them.
    var range: (key: [UInt8], end: [UInt8]) {
        (self.name, KeyRange.end(ofPrefix: self.queuePrefix))
    }

    package var leader: Entry? {
        guard !self.isSingle else { return self.entries[self.name] }
        return self.entries.values.min { $0.stored.createRevision < $1.stored.createRevision }
    }

    package mutating func put(_ stored: KeyValue, during time: ClosedRange<Int64>) {
        guard stored.key == self.name || stored.key.starts(with: self.queuePrefix) else { return }
        if stored.key == self.name { self.isSingle = true }
        self.entries[stored.key] = Entry(stored: stored, written: time)
    }

    package mutating func delete(_ key: [UInt8]) { self.entries[key] = nil }

    /// Takes the result of a read, in which the keys that it knew keep their times.
    package mutating func replace(with all: [KeyValue], during time: ClosedRange<Int64>) {
        let known = self.entries
        self.entries = [:]
        for stored in all {
            let old = known[stored.key]
            self.put(stored, during: old?.stored == stored ? old?.written ?? time : time)
        }
    }

    /// The one instance whose name is a word of a value; nil if there is none, or several.
    package static func instance(namedIn value: [UInt8], among instances: [String]) -> String? {
        func words(_ text: String) -> [Substring] { text.split { !$0.isLetter && !$0.isNumber } }
        let text = words(String(decoding: value, as: UTF8.self))
        let named = instances.filter { text.contains(words($0)) }
        return named.count == 1 ? named[0] : nil
    }
}

import TerminalText

/// The runs of a search that have one symptom.
package struct SearchFinding: Sendable, Codable {
    package var symptom: String
    /// The issue of etcd that has this symptom, and its description.
    package var issue: Int?
    package var issueTitle: String?
    /// The violation of its first run.
    package var sentence: String
    package var kinds: [String] = []
    package var seeds: [UInt64] = []
    /// The time of the search until its first run had ended, in nanoseconds.
    package var foundAfter: Int64
    /// Its folder, relative to that of the search.
    package var directory: String
    /// The size of its shrunk experiment; nil if no smaller one had the symptom.
    package var shrunkTo: String?
    /// The faults, clients and nanoseconds of load of its `experiment.yaml`, by which a merge finds the smallest.
    package var size: [Int64]?
    /// Whether shrinking has ended without an interruption.
    package var isShrunk: Bool?
    package var replays = 0
    package var reproduced = 0
    /// True for a hang that is no finding yet, because the machine was overloaded and no replay had it.
    package var isUnconfirmed: Bool?

    package init(symptom: String, sentence: String, foundAfter: Int64, directory: String) {
        self.symptom = symptom
        self.sentence = sentence
        self.foundAfter = foundAfter
        self.directory = directory
    }

    /// Whether the cluster only hung, which a slow machine can also cause.
    package var isHang: Bool {
        ["no-progress", "no-recovery", "unfinished-run"].contains(self.symptom)
    }

    package mutating func add(seed: UInt64, wasOverloaded: Bool) {
        let hasNoProof = self.seeds.isEmpty || self.isUnconfirmed == true
        self.isUnconfirmed = self.isHang && wasOverloaded && hasNoProof ? true : nil
        self.seeds.append(seed)
    }

    package mutating func addReplay(hasSymptom: Bool) {
        self.replays += 1
        guard hasSymptom else { return }
        self.reproduced += 1
        self.isUnconfirmed = nil
    }

    package var title: String {
        self.issueTitle.map { "like \(self.symptom): \($0)" } ?? self.symptom
    }

    package var counts: String {
        "In \(Figures.quantity(self.seeds.count, "run")), first with seed \(self.seeds.first ?? 0) after \(self.foundAfter / 1_000_000_000) s\(self.kinds == [self.symptom] ? "" : ", as \(self.kinds.joined(separator: ", "))")."
            + (self.shrunkTo.map { " Shrunk to \($0)." } ?? "")
            + (self.replays == 0
                ? ""
                : " Reproduced in \(self.reproduced) of \(Figures.quantity(self.replays, "replay")).")
    }
}

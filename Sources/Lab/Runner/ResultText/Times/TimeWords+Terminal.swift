package import Documents
import Histories
import Results

/// The table of faults, with the columns that fit a terminal.
extension TimeWords {
    private static let sharedMark = "*"

    /// Without details, a fault has a further row only if its figures would mislead without it.
    package func terminalTable(isDetailed: Bool) -> Section? {
        let heads = [self.subject, "New leader", "Write outage", "Read outage", "Recovery"]
        let steps = self.times.clusterSteps
        let rows =
            isDetailed
            ? steps.flatMap(self.detailedRows)
            : steps.flatMap(self.shortRows) + self.rowWithoutFault
        return Section("outages", self.title, .table(Table(heads, texts: rows)))
    }

    /// Explains the mark in the table without details; nil if no row has it.
    package var sharedMarkNote: String? {
        guard self.times.clusterSteps.contains(where: Self.isShared) else { return nil }
        return "\(Self.sharedMark) Its outages overlap another fault."
    }

    private static func isShared(_ step: StepRow) -> Bool {
        !step.areOutagesCutShort
            && Self.kinds.contains { Self.overlapMark(of: $0, in: step) != nil }
    }

    private func shortRows(_ step: StepRow) -> [[String]] {
        let title = step.title + (Self.isShared(step) ? Self.sharedMark : "")
        return [[title, self.failover(step) ?? self.newLeader(step)] + self.figures(of: step)]
            + (self.uncounted(step).isEmpty ? [] : self.quorumRow(step)) + self.qualifyingRows(step)
    }

    private func detailedRows(_ step: StepRow) -> [[String]] {
        var rows = [[step.title, self.newLeader(step)] + self.figures(of: step)]
        // A range leaves no room for the leader's name.
        if let election = step.election, !election.isCutShort,
            !self.times.electionResolution.isNarrow(election.bounds),
            let leader = self.leader(after: election)
        {
            rows[0][1] = self.length(of: election)
            rows.append(["… next leader", leader, "", "", ""])
        }
        return rows + self.quorumRow(step) + self.overlapRows(step) + self.qualifyingRows(step)
    }

    private func figures(of step: StepRow) -> [String] {
        let gaps = Self.kinds.map { kind in
            let outage = step[kind].downtime ?? step[kind].shown
            let isWord = step.areOutagesCutShort || outage?.isEmpty ?? false
            return isWord ? self.gap(in: kind, of: step)[0] : self.length(of: outage, kind)
        }
        return gaps + [self.recoveryTime(step) ?? "-"]
    }

    private func overlapRows(_ step: StepRow) -> [[String]] {
        guard !step.areOutagesCutShort else { return [] }
        let marks = Self.kinds.map { Self.overlapMark(of: $0, in: step) }
        return marks.compactMap(\.self).distinct.map { mark in
            ["… \(mark)", ""] + marks.map { $0 == mark ? "yes" : "-" } + [""]
        }
    }

    /// Further elections, the outages after a restore, those of only some keys, and longer ones that count elsewhere.
    private func qualifyingRows(_ step: StepRow) -> [[String]] {
        var rows = self.otherElections(of: step).map {
            ["… in \($0.service)", $0.text, "", "", ""]
        }
        guard !step.areOutagesCutShort else { return rows }
        if step.isRestore {
            let lengths = Self.kinds.map { self.length(of: step[$0].shown, $0) }
            return rows + [["… after the restore", ""] + lengths + [""]]
        }
        rows += self.row("… for some keys only", "", parts: \.forSomeKeys, of: step)
        if Self.kinds.contains(where: { step[$0].longer != nil }) {
            let lengths = Self.kinds.map { self.length(of: step[$0].longer, $0) }
            rows.append(["… longest during it", ""] + lengths + [""])
        }
        return rows
    }

    private func quorumRow(_ step: StepRow) -> [[String]] {
        guard !step.areOutagesCutShort, !step.isRestore else { return [] }
        let leader = self.uncounted(step)
        return self.row("… without a quorum", leader, parts: \.period.withoutQuorum, of: step)
    }

    /// A row with a part of each outage; none if both parts are empty.
    private func row(
        _ title: String,
        _ leader: String,
        parts length: (OutageTime) -> Int64,
        of step: StepRow
    ) -> [[String]] {
        let parts = Self.kinds.map { kind -> String? in
            guard let outage = step[kind].shown, length(outage) > 0 else { return nil }
            return self.times[kind].resolution.text(of: length(outage))
        }
        guard parts != [nil, nil] else { return [] }
        return [[title, leader] + parts.map { $0 ?? "none" } + [""]]
    }

    /// The longest election and outages that count in no fault's row.
    private var rowWithoutFault: [[String]] {
        let election = self.times.electionsOutsideSteps.longest
        let outages = Self.kinds.map { kind in
            self.times[kind].outages.filter { $0.period.step == nil }.widest.map {
                self.length(of: $0, kind)
            }
        }
        guard election != nil || outages != [nil, nil] else { return [] }
        let leader = election.map { election in
            guard election.newLeader != nil else { return "none elected" }
            return self.length(of: election) + (election.isSameTerm ? Self.sameLeader : "")
        }
        let title = self.times.knowsFaults ? "outside the faults" : "unknown"
        return [["(\(title))", leader ?? "-"] + outages.map { $0 ?? "none" } + ["-"]]
    }

    /// The part of an election that its time leaves out.
    private func uncounted(_ step: StepRow) -> String {
        guard let election = step.election, election.newLeader != nil, !election.isSameTerm,
            election.period.withoutQuorum > 0
        else { return "" }
        return "plus " + self.times.electionResolution.text(of: election.period.withoutQuorum)
    }
}

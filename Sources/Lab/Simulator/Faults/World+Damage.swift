import Basics
import Faults
import Raft
import ReplicaCore
import Storage

/// Damage to data that was synced.
///
/// It hits a minority of the voters at a time, and in some runs none: no log survives that is damaged
/// everywhere. What it never hits is the last batch of a log: a torn batch and a damaged one look alike,
/// and a member has to leave out a torn one.
extension World {
    /// Whether this run destroys data that was synced.
    var damages: Bool {
        zip(UnscheduledFaultKind.allCases, self.options.unscheduledFaults).contains {
            $0.destroysData && $1 > 0
        }
    }

    func damage(_ node: Node, misdirects: Bool) {
        guard self.mayDamage(node) else { return }
        let files = node.disk.allFiles.filter { Self.holdsData($0) }
        let last = files.compactMap { file in
            if case .segment(let sequence, _) = file { sequence } else { nil }
        }.max()
        let candidates = files.filter { file in
            if case .segment(let sequence, _) = file { return sequence != last }
            return true
        }
        guard !candidates.isEmpty else { return }
        let file = candidates[self.random.below(candidates.count)]
        guard let size = try? node.disk.contents(of: file).count, size > 0 else { return }
        let offset = self.random.below(size)
        let source = self.random.below(size)
        let length = misdirects ? min(512, size - max(offset, source)) : 1
        let bit = UInt8(1 << self.random.below(8))
        node.isDamaged = true
        self.count(.unscheduledFault(misdirects ? .misdirectedWrite : .bitRot), node)
        self.trace.note(
            "file corrupted at offset $1",
            Int32(node.index),
            UInt64(offset),
            at: self.now
        )
        node.disk.corrupt(file) { bytes in
            if misdirects {
                let moved = Array(bytes[source..<(source + length)])
                bytes.replaceSubrange(offset..<(offset + length), with: moved)
            } else {
                bytes[offset] ^= bit
            }
        }
    }

    /// Whether a minority of the voters would be damaged afterwards, as every member sees it.
    func mayDamage(_ node: Node) -> Bool {
        if self.options.damagesLearners, node.core.map(Self.role) != .learner { return false }
        guard !node.isStruck else { return true }
        let struck = self.nodes.filter { $0.isStruck && $0.state != .retired }
        return self.nodes.allSatisfy { other in
            // A member that is down comes back with the voters that it knew.
            guard other.isUp || other.state == .down, let voters = other.configuration?.allVoters
            else { return true }
            // A removed member is not missed.
            let missed = struck.count { other.core?.cluster.isRemoved($0.id) != true } + 1
            return missed <= (voters.count - 1) / 2
        }
    }

    private static func holdsData(_ file: StoredFile) -> Bool {
        switch file {
        case .segment, .snapshot: true
        case .spare, .partialSnapshot, .brokenSnapshot, .receivedDatabase: false
        }
    }
}

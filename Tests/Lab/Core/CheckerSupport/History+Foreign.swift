import Basics
import Checkers
package import Histories

extension History {
    /// The same history in a store whose other clients write up to 29 revisions between any two of its
    /// own, and make its compactions.
    package func amongForeignWrites(seed: UInt64) -> History {
        var random = SeededRandom(seed: seed)
        var real: [Int64] = [0, 1_000_000_000]
        var history = self
        history.hasForeignWrites = true
        history.mapRevisions { revision, _ in
            while real.count <= revision {
                real.append(real[real.count - 1] + 1 + Int64(random.below(30)))
            }
            return revision > 0 ? real[Int(revision)] : revision
        }
        for id in history.operations.indices where history.operations[id].kind == .compaction {
            history.operations[id].outcome = .fail
        }
        return history
    }
}

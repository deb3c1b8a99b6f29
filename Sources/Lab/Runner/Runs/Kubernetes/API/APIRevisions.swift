import EtcdAPI
import Synchronization

/// The knowledge that all API clients of a run share, from which a GET gets its revision.
///
/// A GET shows only its object's `resourceVersion`. It read at that revision or later, and no earlier than the
/// newest revision that any client had seen. The object is the same at the higher of the two, so that is recorded.
/// For a missing object this holds unless a deletion may have come in between.
package final class APIRevisions: Sendable {
    struct State {
        /// The number of restores so far.
        var epoch = 0
        /// The revision at which the last restore started the store.
        var start: Int64 = 1
        var newest: Int64 = 1
        /// By key, the deletions that are in flight or have an unknown outcome, and the revision of the last other one.
        var deletions: [[UInt8]: (open: Int, revision: Int64)] = [:]
        /// The objects that were seen, without their values, by `resourceVersion`.
        var objects: [Int64: KeyValue] = [:]
        /// The highest bookmark, which does not raise `newest` because a wrong one would falsify the GETs.
        var bookmark: Int64 = 0
        /// The first pages of the latest lists that had more than one.
        var firstPages: [APIObject] = []
    }

    private let state = Mutex(State())

    package init() {}

    func with<Result: Sendable>(_ body: (inout State) -> Result) -> Result {
        self.state.withLock { body(&$0) }
    }

    package func restore(at revision: Int64) {
        self.with {
            ($0.epoch, $0.start, $0.newest) = ($0.epoch + 1, revision, revision)
            $0.bookmark = 0
            $0.firstPages = []
            $0.deletions = $0.deletions.mapValues { ($0.open, 0) }
        }
    }

    /// Whether a client may have deleted a key after a revision.
    func mayHaveDeleted(_ key: [UInt8], after revision: Int64) -> Bool {
        self.with { $0.deletions[key].map { $0.open > 0 || $0.revision > revision } == true }
    }

    /// Ends a deletion whose outcome is known; the revision is 0 if it had no effect.
    func endDeletion(of key: [UInt8], at revision: Int64) {
        self.with {
            $0.deletions[key] = $0.deletions[key].map { ($0.open - 1, max($0.revision, revision)) }
        }
    }

    /// Takes note of a response; false if a restore has come since its request.
    @discardableResult
    func learn(_ response: APIObject, epoch: Int) -> Bool {
        let objects = (response.items ?? [response]).map(\.keyValue)
        return self.with { state in
            guard state.epoch == epoch else { return false }
            state.newest = max(state.newest, response.revision)
            for var object in objects {
                object.value = []
                state.objects[object.modRevision] = object
            }
            return true
        }
    }
}

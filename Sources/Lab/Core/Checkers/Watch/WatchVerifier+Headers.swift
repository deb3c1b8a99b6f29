import Histories

/// The header revisions of a watch's messages.
extension WatchVerifier {
    /// A header may lag behind the cluster, but not behind its own stream, and is never ahead.
    mutating func judgeHeader(_ batch: WatchBatch, _ message: Int) {
        // etcd's gRPC proxy confirms a shared watch with the requested revision.
        let isEcho =
            self.history.hasForeignWrites && batch.kind == .created
            && batch.revision == self.opening.startRevision
        let claimed = max(batch.revision, batch.compactRevision)
        if !isEcho, let highest = self.bounds?.highest(at: batch.time), claimed > highest {
            self.violated(
                .watchRevision,
                message,
                "reported revision \(claimed) when the store had reached at most revision \(highest)"
            )
        }
        switch batch.kind {
        case .created where message != self.messages.first:
            self.violated(.watchResumable, message, "was confirmed after another message")
        case .events:
            guard let newest = self.history.watchEvents[batch.events].last, batch.revision != 0,
                batch.revision < newest.keyValue.modRevision
            else { return }
            self.violated(
                .watchRevision,
                message,
                "delivered \(self.text(newest)) in a message with revision \(batch.revision)"
            )
        case .progress: self.judgeProgress(to: batch.revision, message)
        case .created, .cancelled, .broken: return
        }
    }

    /// A client resumes after its last progress notification, so a low one repeats events.
    private mutating func judgeProgress(to revision: Int64, _ message: Int) {
        for case let earlier? in [self.last, self.bookmark] where revision < earlier.revision {
            self.violated(
                .watchRevision,
                message,
                "reported progress to revision \(revision) after it had reached revision "
                    + "\(earlier.revision)",
                after: earlier.message,
                feature: .staleProgress
            )
        }
    }

    /// Starts a watch without a start revision at its first event, if that may have raced with it.
    ///
    /// etcd registers a watch before it reads the revision for the confirmation. The watch may
    /// therefore begin with any write that its member had not yet applied at the request.
    mutating func adjustStart(toFirstEvent revision: Int64) {
        guard self.opening.startRevision == 0, self.last == nil, revision > 1,
            revision < self.start ?? .max
        else { return }
        let applied = self.applied[self.opening.member]?.highest(before: self.opening.time)
        guard revision > applied?.value ?? 0 else { return }
        (self.start, self.covered) = (revision, revision - 1)
    }

    /// The revisions that each member has returned.
    static func appliedRevisions(in history: History) -> [Int16: RunningMaximum] {
        // An endpoint of an existing cluster may be a load balancer.
        if history.hasForeignWrites { return [:] }
        var entries: [Int16: [RunningMaximum.Entry]] = [:]
        for (id, operation) in history.operations.enumerated() where operation.isEvidence {
            entries[operation.member, default: []].append(
                .init(time: operation.ret, value: operation.revision, operation: id)
            )
        }
        return entries.mapValues(RunningMaximum.init)
    }
}

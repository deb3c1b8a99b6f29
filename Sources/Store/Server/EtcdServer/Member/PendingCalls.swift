import EtcdAPI
import ReplicaCore

/// Who waits for the answers of the core: tokens are slots with a generation, nothing is hashed.
struct PendingCalls {
    enum Waiter {
        case call(Call)
        case closure((Outcome) -> Void)
    }

    /// An answer as the shell's own code sees it.
    enum Outcome {
        case message([UInt8])
        case failed(EtcdError)
        /// Only this member can answer.
        case forward(UInt64)
    }

    /// A call whose response counts against the budget.
    struct Reservation {
        /// A read is served again if its response finds no room.
        let request: ReplicaRequest
        /// The room that the call already has.
        var share: ResponseShare?
    }

    private struct Slot {
        var generation: UInt32 = 0
        var isRedirectable = false
        var waiter: Waiter?
        var reservation: Reservation?
    }

    private var slots: [Slot] = []
    private var free: [UInt32] = []

    /// Remembers who waits, and returns the token for the core.
    mutating func add(_ waiter: Waiter, isRedirectable: Bool) -> UInt64 {
        let slot: UInt32
        if let last = self.free.popLast() {
            slot = last
        } else {
            slot = UInt32(self.slots.count)
            self.slots.append(Slot())
        }
        self.slots[Int(slot)].waiter = waiter
        self.slots[Int(slot)].isRedirectable = isRedirectable
        // Token 0 is nobody's.
        return UInt64(self.slots[Int(slot)].generation) << 32 | UInt64(slot) + 1
    }

    /// Who waits under a token; nil when the token is out of date.
    func waiter(_ token: UInt64) -> Waiter? { self.slot(token).flatMap { self.slots[$0].waiter } }

    mutating func reserve(_ token: UInt64, _ reservation: Reservation) {
        if let slot = self.slot(token) { self.slots[slot].reservation = reservation }
    }

    mutating func takeReservation(_ token: UInt64) -> Reservation? {
        guard let slot = self.slot(token) else { return nil }
        return self.slots[slot].reservation.take()
    }

    func isRedirectable(_ token: UInt64) -> Bool {
        self.slot(token).map { self.slots[$0].isRedirectable } ?? false
    }

    private func slot(_ token: UInt64) -> Int? {
        let slot = Int(token & 0xFFFF_FFFF) - 1
        guard self.slots.indices.contains(slot),
            self.slots[slot].generation == UInt32(truncatingIfNeeded: token >> 32)
        else { return nil }
        return slot
    }

    /// Takes out who waits under a token; nil when the token is out of date.
    mutating func take(_ token: UInt64) -> Waiter? {
        guard let slot = self.slot(token), let waiter = self.slots[slot].waiter.take() else {
            return nil
        }
        self.slots[slot].reservation = nil
        self.slots[slot].generation &+= 1
        self.free.append(UInt32(slot))
        return waiter
    }
}

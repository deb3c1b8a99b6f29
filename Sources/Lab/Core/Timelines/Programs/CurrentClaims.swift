package import LabEvents

/// The newest claim of each resource, until its instance releases it or ends.
///
/// An older claim does not count again, because its instance may only have failed to release it.
package struct CurrentClaims: Sendable {
    private var claims: [String: ProgramEvent] = [:]

    package init() {}

    /// The instance with the newest claim of all.
    package var newestHolder: String? {
        self.claims.values.max { ($0.time, $0.text) < ($1.time, $1.text) }?.instance
    }

    func holder(of resource: String) -> String? { self.claims[resource]?.instance }

    /// Returns the resources whose claims the event has changed.
    @discardableResult package mutating func take(_ event: ProgramEvent) -> [String] {
        if event.kind == .claim {
            self.claims[event.text] = event
            return [event.text]
        }
        guard event.kind == .release || event.endsProcess else { return [] }
        let named = event.endsProcess ? self.claims.keys.sorted() : [event.text]
        let ended = named.filter { self.holder(of: $0) == event.instance }
        for resource in ended { self.claims[resource] = nil }
        return ended
    }
}

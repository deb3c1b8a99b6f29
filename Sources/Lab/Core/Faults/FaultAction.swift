/// The resolved targets of a fault.
public struct FaultAction: Hashable, Sendable {
    /// The members that it acts on.
    public var members: [String] = []
    /// The links that it acts on, one for each direction.
    public var links: [Link] = []

    /// The members that its links surround, if it isolates any.
    public var isolated: [String] = []

    /// The targets as records write them: members' names, or `n1>n2` for a link.
    public var resolved: [String] { self.members + self.links.map(\.description) }
}

extension TargetResolver {
    /// Resolves the targets of a fault; random choices come from the resolver's seed.
    public mutating func action(of fault: Fault) throws(UnfitFault) -> FaultAction {
        let action = try fault.rules.resolve(by: &self)
        guard fault.link != nil, action.links.isEmpty else { return action }
        throw UnfitFault("\(fault): no link would be cut")
    }
}

/// Something that the simulator does at random times, outside its schedule.
///
/// The raw value is its spelling in JSON output, which `--without` accepts too.
package protocol SimulatedKind: RawRepresentable<String>, CaseIterable, Hashable, Sendable {
    /// The fault or operation that has the same effect on a real cluster; nil if the lab has none.
    var counterpart: FaultKind? { get }
}

extension SimulatedKind {
    /// Its name in options and in text: the verb of its counterpart, if it has one.
    package var name: String { self.counterpart?.rawValue ?? self.rawValue }
}

extension FaultKind {
    /// The kinds in the simulator's schedules.
    ///
    /// A change to this list changes the run of every seed. Its links have no packets to lose.
    package static let simulated = ProcessFault.kinds + LinkFault.kinds.filter { $0 != .lossy }
}

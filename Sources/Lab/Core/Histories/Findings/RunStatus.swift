package enum RunStatus: String, Sendable, Codable, CaseIterable {
    /// Every expectation held, every fault bit and healed.
    case holds
    /// Something promised did not happen, with a witness.
    case violated
    /// Neither could be shown.
    case inconclusive

    package var word: String { self.rawValue.prefix(1).uppercased() + self.rawValue.dropFirst() }

    package var exitCode: Int32 {
        switch self {
        case .holds: 0
        case .violated: 1
        case .inconclusive: 2
        }
    }

    /// The worse of two: a violation outweighs doubt, doubt outweighs success.
    package func combined(with other: RunStatus) -> RunStatus {
        if self == .violated || other == .violated { return .violated }
        if self == .inconclusive || other == .inconclusive { return .inconclusive }
        return .holds
    }
}

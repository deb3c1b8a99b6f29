package struct EnvironmentVariable: Codable, Hashable, Sendable {
    private enum CodingKeys: CodingKey { case name, value }

    package var name: String
    package var value: String
    /// Whether its file only names it, so that it has the caller's value.
    ///
    /// That makes no difference to a process, so it is neither compared nor recorded.
    package var isInherited = false

    package init(_ name: String, _ value: String) {
        self.name = name
        self.value = value
    }

    package static func == (left: Self, right: Self) -> Bool {
        left.name == right.name && left.value == right.value
    }

    package func hash(into hasher: inout Hasher) {
        hasher.combine(self.name)
        hasher.combine(self.value)
    }
}

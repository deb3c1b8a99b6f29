package import Histories

/// Collects the lines of the user's checker, as `docs/lab/own-workloads.md` defines them.
package struct CheckerOutput: Sendable {
    /// Why a line is no result.
    package struct Problem: Error, CustomStringConvertible {
        package let description: String
    }

    private static let propertiesMax = 100
    private static let nameMax = 60
    private static let textMax = 500
    /// Of a long witness it keeps this many operations at each end.
    private static let witnessHalf = 4

    /// In the order of their first lines.
    package private(set) var properties: [PropertyEvent] = []

    package init() {}

    /// Adds a line about the operations of a history.
    package mutating func add(_ line: [UInt8], about history: History) throws(Problem) {
        var property = try Self.property(in: line, about: history)
        guard let index = self.properties.firstIndex(where: { $0.name == property.name }) else {
            guard self.properties.count < Self.propertiesMax else {
                throw Problem(description: "there may be at most \(Self.propertiesMax) properties")
            }
            return self.properties.append(property)
        }
        let known = self.properties[index]
        if known.finding == property.finding {
            property = known
            property.count += 1
        }
        let findings = [known.finding, property.finding]
        if PropertyEvent.Finding.allCases.last(where: findings.contains) == property.finding {
            self.properties[index] = property
        }
    }

    private static func property(
        in line: [UInt8],
        about history: History
    ) throws(Problem) -> PropertyEvent {
        guard var object = try? JSONMembers(parsing: line) else {
            throw Problem(description: "a result must be one JSON object")
        }
        // Many languages print the unused fields of a record.
        object.members.removeAll { ["null", "\"\""].contains($0.json) }
        let known = PropertyEvent.Finding.allCases.map(\.rawValue) + ["text", "witness"]
        if let other = object.members.first(where: { !known.contains($0.name) }) {
            throw Problem(
                description:
                    "a result has no field \"\(other.name.prefix(self.nameMax).escapingControls)\""
            )
        }
        let findings = PropertyEvent.Finding.allCases.filter { object[$0.rawValue] != nil }
        guard findings.count == 1 else {
            throw Problem(
                description:
                    "a result needs exactly one of \"checked\", \"violated\" and \"undecided\""
            )
        }
        guard let name = object.string(findings[0].rawValue),
            (1...self.nameMax).contains(name.count)
        else {
            throw Problem(
                description:
                    "a property's name must be a string of up to \(self.nameMax) characters"
            )
        }
        var property = PropertyEvent(name, findings[0])
        let text = object.string("text") ?? object["text"] ?? ""
        property.text = text.count > self.textMax ? "\(text.prefix(self.textMax))…" : text
        let witness = try self.witness(in: object, about: history)
        property.witness = Array(
            witness.prefix(self.witnessHalf)
                + witness.dropFirst(self.witnessHalf).suffix(self.witnessHalf)
        )
        property.cited = witness.count
        return property
    }

    private static func witness(
        in object: JSONMembers,
        about history: History
    ) throws(Problem) -> [OperationID] {
        guard object["witness"] != nil else { return [] }
        guard let ids = object.integers("witness")?.map({ OperationID($0) }) else {
            throw Problem(description: "\"witness\" must be a list of the ids of operations")
        }
        for id in ids
        where !history.operations.indices.contains(id) || history.operations[id].isCanary {
            throw Problem(description: "there is no operation \(id)")
        }
        var seen: Set<OperationID> = []
        return ids.filter { seen.insert($0).inserted }
    }
}

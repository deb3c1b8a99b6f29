package import Histories

/// The typed form of one kind of event in a history.
///
/// The names of an event's fields appear only in its type, which both writes and reads them.
package protocol RunEvent: Sendable {
    static var eventName: String { get }
    /// Reads an event of this name; nil if a field is missing or invalid.
    init?(_ event: LabEvent)
    var fields: [LabEvent.Field] { get }
}

extension RunEvent {
    package func event(at time: Int64) -> LabEvent {
        LabEvent(time: time, name: Self.eventName, fields: self.fields)
    }
}

extension History {
    /// The valid events of one kind, in the order of the file.
    package func events<Event: RunEvent>(of kind: Event.Type) -> [(time: Int64, event: Event)] {
        let name = Event.eventName
        return self.events.compactMap { event in
            event.name == name ? Event(event).map { (event.time, $0) } : nil
        }
    }
}

extension LabEvent {
    /// The items of a comma-separated field.
    func list(_ name: String) -> [String] {
        (self[name] ?? "").split(separator: ",").map(String.init)
    }

    func number<Number: FixedWidthInteger>(_ name: String) -> Number? {
        self[name].flatMap { Number($0) }
    }

    func flag(_ name: String) -> Bool { self[name] == "yes" }
}

extension [LabEvent.Field] {
    /// The fields that have a value; a flag is `yes` or absent.
    package static func present(
        _ values: KeyValuePairs<String, (any CustomStringConvertible)?>
    ) -> Self {
        values.compactMap { name, value in
            if let flag = value as? Bool { return flag ? .init(name, "yes") : nil }
            return value.map { .init(name, $0.description) }
        }
    }
}

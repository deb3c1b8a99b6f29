package import LabEvents

/// The values and registrations that the running instances have printed, beside the state of their keys.
package struct ProgramKeyState: Sendable {
    /// One instance's statement about one key.
    package struct Subject: Sendable, Hashable {
        package let instance: String
        package let key: String
        package let isRegistration: Bool
    }

    /// A time in which a statement is known to be false, while its key does not change.
    package struct Lag: Sendable {
        package let subject: Subject
        package var time: Range<Int64>
        /// The value that the instance reports, and the one in the store.
        package var reported: String
        package let stored: String
        /// Whether it ended because the statement became true.
        package var hasConverged = false
        /// A line of the instance that the lab may have misread, so that the lag proves nothing.
        var doubtfulLine: ProgramEvent?
    }

    /// The reported value of each subject; empty for a registration.
    package private(set) var statements: [Subject: String] = [:]
    package private(set) var open: [Subject: Lag] = [:]
    private(set) var closed: [Lag] = []
    /// The states of keys that a program has reported correctly.
    private(set) var followed: Set<KeyEvent> = []
    private var keys: [String: KeyEvent] = [:]
    /// The lines that may have replaced a statement, or may have been misread as it.
    private var doubtfulLines: [Subject: ProgramEvent] = [:]
    private var lastEvents: [String: ProgramEvent] = [:]

    package init() {}

    package mutating func take(_ event: ProgramEvent) {
        let previous = self.lastEvents.updateValue(event, forKey: event.instance)
        if let subject = Subject(of: event) {
            self.statements[subject] = event.value
            self.doubt(subject, because: nil)
            return self.update(subject, at: event.time)
        }
        if event.kind == .emptyLine, let previous, let subject = Subject(of: previous),
            self.isTrue(subject) != true
        {
            return self.doubt(subject, because: previous)
        }
        if event.kind == .malformed {
            for subject in self.statements.keys where subject.instance == event.instance {
                self.doubt(subject, because: event)
            }
        }
        guard event.endsProcess || event.kind == .release else { return }
        for subject in self.statements.keys
        where subject.instance == event.instance && (event.endsProcess || subject.key == event.key)
        {
            self.statements[subject] = nil
            self.close(subject, at: event.time, hasConverged: false)
        }
    }

    package mutating func take(_ event: KeyEvent, at time: Int64) {
        self.keys[event.key] = event
        for subject in self.statements.keys where subject.key == event.key {
            if self.open[subject] != nil {
                self.close(subject, at: time, hasConverged: self.isTrue(subject) == true)
            }
            self.update(subject, at: time)
        }
    }

    private mutating func doubt(_ subject: Subject, because line: ProgramEvent?) {
        self.doubtfulLines[subject] = line
        // A readable line does not show since when the instance has known its value.
        if let line { self.open[subject]?.doubtfulLine = line }
    }

    /// Nil if the lab cannot tell.
    private func isTrue(_ subject: Subject) -> Bool? {
        guard let stored = self.keys[subject.key], stored.state != .unknown else { return nil }
        if subject.isRegistration { return stored.state == .present }
        // The lab writes no value to a key that a program registers, so only its presence can be compared.
        guard stored.value == nil,
            self.statements.keys.contains(where: { $0.isRegistration && $0.key == subject.key })
        else {
            return stored.value.map { $0 == self.statements[subject] }
        }
        return (stored.state == .absent) == (self.statements[subject] == "")
    }

    private mutating func update(_ subject: Subject, at time: Int64) {
        let isTrue = self.isTrue(subject)
        if isTrue == true, !subject.isRegistration, let stored = self.keys[subject.key] {
            self.followed.insert(stored)
        }
        guard isTrue == false else { return self.close(subject, at: time, hasConverged: true) }
        let new = Lag(
            subject: subject,
            time: time..<Int64.max,
            reported: "",
            stored: self.keys[subject.key]?.value ?? "",
            doubtfulLine: self.doubtfulLines[subject]
        )
        self.open[subject, default: new].reported = self.statements[subject] ?? ""
    }

    private mutating func close(_ subject: Subject, at time: Int64, hasConverged: Bool) {
        guard var lag = self.open.removeValue(forKey: subject) else { return }
        lag.time = lag.time.lowerBound..<max(lag.time.lowerBound, time)
        lag.hasConverged = hasConverged
        self.closed.append(lag)
    }
}

extension ProgramKeyState.Subject {
    /// Nil unless the line states a value or a registration.
    fileprivate init?(of line: ProgramEvent) {
        guard line.kind == .value || line.kind == .registered else { return nil }
        self.init(instance: line.instance, key: line.key, isRegistration: line.kind == .registered)
    }
}

/// The positional arguments of a kind of fault.
package struct FaultOperands: Sendable {
    private static let roles = "@leader, @follower, @followers, @any, @majority, @all or @zone:NAME"

    /// Their form, such as `TARGET... LATENCY`.
    package let text: String
    package let help: String

    init(_ text: String, _ help: String) {
        self.text = text
        self.help = help
    }

    static let none = Self("", "")
    static let members = Self(
        "TARGET...",
        "Member names, or roles of running members: \(Self.roles)."
    )
    static let member = Self(
        "TARGET",
        "One member: its name, or @leader or @any for a running one."
    )
    static let link = Self(
        "A B",
        """
        The two ends of the link. Each is a member name, a role (\(Self.roles)), @clients, or one \
        client of a run, such as c3. Commas join several into one end.
        """
    )

    func then(_ text: String, _ help: String) -> Self {
        Self("\(self.text) \(text)", "\(self.help) Then \(help).")
    }
}

/// An option of a kind of fault.
package struct FaultOption: Sendable {
    package let name: String
    /// The name of its value; nil for a flag.
    package var value: String?
    package var letter: Character?
    package let help: String

    package var isRequired = false

    var usage: String {
        let text = "--\(self.name)\(self.value.map { " " + $0.uppercased() } ?? "")"
        return self.isRequired ? text : "[\(text)]"
    }

    static let force = Self(
        name: "force",
        help: "Proceed even if the cluster would lose its quorum."
    )
    static let oneWay = Self(name: "one-way", help: "Affect only the traffic from <a> to <b>.")
    static let point = Self(
        name: "at",
        value: "point",
        help:
            "Wait for a crash point: a write, sync or rename such as 'sync:*.wal#3', a Go function such as"
            + " wal.WAL.Save, or one of \(CrashPointGroup.allCases.map { "@\($0)" }.joined(separator: ", "))."
    )
}

/// A button of the board for a kind of fault.
package struct FaultButton: Sendable {
    package enum Place: String, Sendable { case cluster, member, link }

    /// A state of the cluster or of the selected member without which the button is hidden.
    package enum Condition: String, Sendable {
        case hasLeader, twoMembers, threeMembers, fourMembers, running, awake, voter, learner,
            follower, canDowngrade
    }

    package let place: Place
    package let label: String
    /// The words after the verb.
    ///
    /// Here and in the label, `$1` and `$2` are the selected member or the ends of the link. A word
    /// `NAME=VALUE` is a field that the user may edit; its value may be `$halves` or `$otherStore`.
    package let arguments: String
    package let conditions: [Condition]
    /// The question that the user must confirm.
    package private(set) var warning = ""

    static func cluster(
        _ label: String,
        _ arguments: String = "",
        if conditions: Condition...
    ) -> Self {
        Self(place: .cluster, label: label, arguments: arguments, conditions: conditions)
    }

    static func member(
        _ label: String,
        _ arguments: String = "$1",
        if conditions: Condition...
    ) -> Self {
        Self(place: .member, label: label, arguments: arguments, conditions: conditions)
    }

    static func link(_ label: String, _ arguments: String = "$1 $2") -> Self {
        Self(place: .link, label: label, arguments: arguments, conditions: [])
    }

    func confirming(_ warning: String = "This deletes the data of $1.") -> Self {
        var button = self
        button.warning = warning
        return button
    }
}

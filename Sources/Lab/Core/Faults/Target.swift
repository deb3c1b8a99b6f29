/// Whom a fault hits, before anybody knows who that is.
///
/// Roles name members that run, at the moment the fault fires.
public enum Target: Hashable, Sendable {
    case member(String)
    case leader
    /// Everybody else who runs.
    case followers
    /// One of the followers, drawn from the seed.
    case follower
    /// One of those who run, drawn from the seed.
    case any
    /// As many of those who run as are a bare majority of all members, drawn from the seed.
    case majority
    /// Everybody who runs.
    case all
    /// The clients: all of them as one end of a link.
    case clients
    /// All instances of the user's program.
    case apps
    /// The instance of the user's program with the newest claim.
    case holder
    /// The running members of a zone.
    case zone(String)
    /// The running members of one service of a system.
    case service(String)
    /// The leader of one service of a system.
    case serviceLeader(String)
    /// A node of a stacked control plane, by the name of its member or as `leader`.
    case node(String)
    /// The member that met the condition of a step.
    case trigger

    public var needsProgram: Bool { self == .apps || self == .holder }
}

extension Target: CustomStringConvertible {
    /// Its text: a member's name, or `@leader` and the like.
    public var description: String {
        switch self {
        case .member(let name): name
        case .leader: "@leader"
        case .followers: "@followers"
        case .follower: "@follower"
        case .any: "@any"
        case .majority: "@majority"
        case .all: "@all"
        case .clients: "@clients"
        case .apps: "@apps"
        case .holder: "@holder"
        case .trigger: "@trigger"
        case .zone(let name): "@zone:\(name)"
        case .service(let name): "@service:\(name)"
        case .serviceLeader(let name): "@leader:\(name)"
        case .node(let name): "@node:\(name)"
        }
    }

    private static let roles: [Target] = [
        .leader, .followers, .follower, .any, .majority, .all, .clients,
    ]

    /// The target a text names.
    ///
    /// - Throws: `FaultSyntaxError` for an unknown role or a text that cannot be a member's name.
    public init(parsing text: some StringProtocol) throws(FaultSyntaxError) {
        if let role = (Self.roles + [.apps, .holder, .trigger]).first(where: {
            $0.description == text
        }) {
            self = role
            return
        }
        let name = String(text.drop { $0 != ":" }.dropFirst())
        if PlannedRoster.isName(name),
            let group = [Target.zone(name), .node(name), .service(name), .serviceLeader(name)]
                .first(where: {
                    $0.description == text
                })
        {
            self = group
            return
        }
        guard text.first != "@" else {
            let roles = Self.roles.map(\.description).joined(separator: ", ")
            throw FaultSyntaxError(
                "\"\(text)\" is not a role: choose one of \(roles), @zone:NAME, @holder, @apps"
            )
        }
        guard text != "--for" else {
            throw FaultSyntaxError(
                "in a file, the duration is a key of the step, as in {at: 1s, fault: kill n1, for: 2s}"
            )
        }
        let isName = text.allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0))
        }
        guard isName, let first = text.first, first != "-" else {
            throw FaultSyntaxError(
                "\"\(text)\" is not a target: write a member's name or a role such as @leader"
            )
        }
        self = .member(String(text))
    }
}

extension [Target] {
    /// The targets that words name, each one or several with commas between them.
    ///
    /// - Throws: `FaultSyntaxError` for the first that is no target.
    public init(parsing words: [String]) throws(FaultSyntaxError) {
        self = []
        for word in words {
            for name in word.split(separator: ",", omittingEmptySubsequences: false) {
                self.append(try Target(parsing: name))
            }
        }
    }

    /// Whether somebody has to be asked who leads before they mean anything.
    public var needLeader: Bool {
        self.contains {
            $0 == .leader || $0 == .followers || $0 == .follower || $0 == .node("leader")
        }
    }

    /// The targets as one word, which is how an end of a link and a group are written.
    var words: String { self.map(\.description).joined(separator: ",") }
}

extension Target: Codable {
    /// Reads its text.
    public init(from decoder: any Decoder) throws {
        try self.init(parsing: decoder.singleValueContainer().decode(String.self))
    }

    /// Writes its text.
    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(self.description)
    }
}

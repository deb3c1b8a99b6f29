import Basics
import Platform
import StoreBasics
import YAMLChecks

/// etcd's configuration file: YAML whose keys are the flags' names, with a few nested groups.
///
/// Keys are known in any mixture of capitals, durations are whole nanoseconds and unknown keys do
/// nothing, all as in etcd. Better than there, unknown keys are told, and mistakes all at once.
struct ConfigurationFile {
    private(set) var values = FlagValues()
    /// What in it does nothing, each with its place.
    private(set) var remarks: [String] = []
    private let path: String
    private var problems: [(line: Int, sentence: String)] = []

    /// Reads a file; throws everything that is wrong in it.
    init(reading path: String) throws(ProgramError) {
        let bytes: [UInt8]
        do throws(PlatformError) {
            bytes = try Files.read(path, bytesMax: YAMLLimits.fileBytesMax)
        } catch {
            throw ProgramError("open \(path): \(error.reason)")
        }
        let text: String
        do throws(UndecodableText) {
            text = try SavedText.decode(bytes)
        } catch {
            throw ProgramError("\(path):\(error.line): \(error)")
        }
        self.path = path
        let typos = YAMLTypos(in: text)
        self.problems = typos.typos.map { ($0.line, $0.sentence) }
        if let root = self.root(of: typos) { self.takeAll(root) }
        guard self.problems.isEmpty else {
            let sentences = self.problems.sorted { $0.line < $1.line }.map { line, sentence in
                line == 0 ? "\(path) \(sentence)" : "\(path):\(line): \(sentence)"
            }
            throw ProgramError(sentences.joined(separator: "; "))
        }
    }

    /// The first document, as etcd reads no other; nil when it is empty or no YAML.
    private mutating func root(of typos: YAMLTypos) -> YAMLNode? {
        do throws(YAMLComposer.Failure) {
            guard let root = try YAMLComposer.firstDocument(in: typos.mended) else { return nil }
            return root.isNull ? nil : root
        } catch {
            switch error {
            case .limit(let violation):
                self.problems.append((violation.line, violation.sentence))
            case .duplicateKeys(let line, let keys):
                let names = keys.joined(separator: ", ")
                self.problems.append((line, "\(names) is set twice; remove one"))
            case .syntax(let line, let problem):
                guard let tabs = typos.tabs else {
                    self.problems.append((line, "invalid YAML: \(problem)"))
                    return nil
                }
                self.problems.append((tabs.line, tabs.sentence))
                // Near enough to what the author means for the rest to be judged as well.
                return try? YAMLComposer.firstDocument(in: typos.mended.replacing("\t", with: " "))
            }
            return nil
        }
    }

    private mutating func takeAll(_ root: YAMLNode) {
        guard let mapping = root.mapping else {
            self.problems.append((0, "must be a mapping of flag names to values"))
            return
        }
        for (key, node) in Self.sorted(mapping) {
            let name = key.lowercased()
            if Self.groups[name] != nil {
                self.takeGroup(name, node)
            } else if let flag = FlagTable.byName[Self.oddKeys[name] ?? name] {
                self.take(flag, node, at: name)
            } else {
                self.remark(key, node)
            }
        }
    }

    /// A mapping's keys in the order in which the later of two spellings wins: the lower-case one.
    private static func sorted(_ mapping: [YAMLNode.Pair]) -> [(String, YAMLNode)] {
        mapping.compactMap { pair in pair.key.scalar.map { ($0.text, pair.value) } }
            .sorted { $0.0 < $1.0 }
    }

    private mutating func takeGroup(_ name: String, _ node: YAMLNode) {
        if node.isNull { return }
        guard let mapping = node.mapping, let keys = Self.groups[name] else {
            self.problems.append((node.line, "\(name) must be a mapping"))
            return
        }
        for (key, value) in Self.sorted(mapping) {
            let place = "\(name).\(key.lowercased())"
            if Self.groups[place] != nil {
                self.takeGroup(place, value)
            } else if let flag = keys[key.lowercased()].flatMap({ FlagTable.byName[$0] }) {
                self.take(flag, value, at: place)
            } else {
                self.remark("\(name).\(key)", value)
            }
        }
    }

    private mutating func remark(_ key: String, _ node: YAMLNode) {
        self.remarks.append("\(self.path):\(node.line): unknown setting \(key) is ignored")
    }

    private mutating func take(_ flag: Flag, _ node: YAMLNode, at place: String) {
        guard let value = self.text(node, of: flag, at: place) else { return }
        // An empty text leaves a default alone.
        if value.isEmpty { return }
        if let refusal = flag.refusal(of: value) {
            self.problems.append(
                (
                    node.line,
                    "invalid value \(refusal.value) for \(place): \(refusal.reason)"
                )
            )
        }
        self.values.set(flag.name, value)
    }

    /// The value as a command line would have it; nil when there is none or it is of another kind.
    private mutating func text(_ node: YAMLNode, of flag: Flag, at place: String) -> String? {
        let text: String?
        if let items = node.sequence {
            let words = items.compactMap { $0.scalar.flatMap { PlainScalar($0).words } }
            text = flag.takesText && words.count == items.count ? words.joined(separator: ",") : nil
        } else if let scalar = node.scalar.map(PlainScalar.init) {
            if scalar == .nothing { return nil }
            text =
                switch flag.kind {
                case .text, .list, .urls, .choice, .features: scalar.words
                case .boolean: if case .boolean(let boolean) = scalar { "\(boolean)" } else { nil }
                case .signed, .unsigned, .unsigned32: scalar.whole.map { "\($0)" }
                case .duration: scalar.whole.map { "\($0)ns" }
                }
        } else {
            text = nil
        }
        if text == nil {
            let isQuoted = node.scalar.map { !$0.isPlain } ?? false
            let remedy = isQuoted ? ", without quotes" : ""
            self.problems.append(
                (node.line, "\(place) must be \(flag.demand)\(remedy)")
            )
        }
        return text
    }

    /// Keys that etcd spells otherwise than their flags.
    private static let oddKeys = [
        "experimental-snapshot-catch-up-entries": "experimental-snapshot-catchup-entries"
    ]

    /// The keys inside each nested group, and the flags they stand for.
    private static let groups: [String: [String: String]] = [
        "client-transport-security": Self.security(
            prefix: "",
            hostnames: "client-cert-allowed-hostname"
        ),
        "peer-transport-security": Self.security(
            prefix: "peer-",
            hostnames: "peer-cert-allowed-hostname"
        ),
        "socket-options": [
            "reuse-port": "socket-reuse-port", "reuse-address": "socket-reuse-address",
        ],
        "discovery-config": ["token": "discovery-token"],
        "discovery-config.client": [
            "endpoints": "discovery-endpoints",
            "dial-timeout": "discovery-dial-timeout",
            "request-timeout": "discovery-request-timeout",
            "keepalive-time": "discovery-keepalive-time",
            "keepalive-timeout": "discovery-keepalive-timeout",
        ],
        "discovery-config.client.secure": [
            "cert": "discovery-cert",
            "key": "discovery-key",
            "cacert": "discovery-cacert",
            "insecure-transport": "discovery-insecure-transport",
            "insecure-skip-tls-verify": "discovery-insecure-skip-tls-verify",
        ],
        "discovery-config.client.auth": [
            "username": "discovery-user", "password": "discovery-password",
        ],
    ]

    private static func security(prefix: String, hostnames: String) -> [String: String] {
        let names = prefix.isEmpty ? "client-cert-allowed-cn" : "peer-cert-allowed-cn"
        var keys = [
            "allowed-cn": names,
            "allowed-cns": names,
            "cert-file": "\(prefix)cert-file",
            "key-file": "\(prefix)key-file",
            "client-cert-file": "\(prefix)client-cert-file",
            "client-key-file": "\(prefix)client-key-file",
            "client-cert-auth": "\(prefix)client-cert-auth",
            "client-crl-file": prefix.isEmpty ? "client-crl-file" : "\(prefix)crl-file",
            "trusted-ca-file": "\(prefix)trusted-ca-file",
            "auto-tls": "\(prefix)auto-tls",
            "allowed-hostname": hostnames,
            "allowed-hostnames": hostnames,
        ]
        if !prefix.isEmpty {
            keys["skip-client-san-verification"] = "peer-skip-client-san-verification"
        }
        return keys
    }
}

extension Flag {
    /// Whether a file may give its value as text, and so as a list of texts.
    fileprivate var takesText: Bool {
        switch self.kind {
        case .text, .list, .urls, .choice, .features: true
        case .boolean, .signed, .unsigned, .unsigned32, .duration: false
        }
    }

    /// What its value in a file must be, behind "must be".
    fileprivate var demand: String {
        switch self.kind {
        case .text, .choice, .urls, .features: "text"
        case .list: "a string or a list of strings"
        case .boolean: "true or false"
        case .signed, .unsigned, .unsigned32: "a whole number"
        case .duration: "a whole number of nanoseconds"
        }
    }
}

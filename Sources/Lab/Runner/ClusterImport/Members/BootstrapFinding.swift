import ClusterModel
import YAMLFiles

/// A problem in the way in which a member was bootstrapped.
///
/// It is reported only if the input shows it; a list that is built at run time is not judged.
struct BootstrapFinding {
    let problem: BootstrapProblem
    let position: SourcePosition

    var sentence: String {
        let place =
            self.position.line > 0
            ? "\(self.position.file):\(self.position.line)" : self.position.file
        return "The member in \(place) \(self.problem.setting). \(self.problem.consequence)"
    }

    static func all(of members: [Member], inClusterOf count: Int) -> [BootstrapFinding] {
        var findings: [BootstrapFinding] = []
        func add(_ problem: BootstrapProblem, of member: Member, _ setting: String) {
            let position = member.settings[setting]?.position ?? member.launch.position
            findings.append(BootstrapFinding(problem: problem, position: position))
        }
        for member in members {
            if let problem = member.storageProblem { add(problem, of: member, "data-dir") }
        }
        var founder: Member?
        for member in members where !member.launch.isChosenAtRunTime {
            if member["force-new-cluster"].map({ ServerFlag("", $0).isOn }) == true {
                add(.forceNewCluster, of: member, "force-new-cluster")
            }
            for (problem, setting) in member.refusedSettings { add(problem, of: member, setting) }
            guard let entries = member.listedEntries, let name = member.bootstrapName else {
                continue
            }
            let names = Set(entries.map { $0.prefix { $0 != "=" } })
            guard names.contains(name[...]), !member.advertisesOtherURLs(than: entries) else {
                add(.memberNotListed, of: member, "initial-cluster")
                continue
            }
            if member["initial-cluster-state"] ?? "new" == "new",
                member.advertisesUnlistedDefault(entries)
            {
                add(.defaultPeerURL, of: member, "initial-cluster")
            }
            guard member.hasStateNew else { continue }
            // The first member of kubeadm lists only itself, and the later ones have the state existing.
            if names.count == 1 {
                if count > 1 { add(.foundsOwnCluster, of: member, "initial-cluster") }
            } else if let founder, founder.foundsOtherCluster(than: member) {
                add(.listsDiffer, of: member, "initial-cluster")
            } else {
                founder = founder ?? member
            }
        }
        return findings
    }
}

extension Member {
    /// The value of a setting, or its default; nil if the input may not show it.
    private func knownValue(_ name: String, default standard: String) -> String? {
        if let value = self[name] { return Placeholder.firstName(in: value) == nil ? value : nil }
        let launch = self.launch
        let isComplete = launch.missingFiles.isEmpty && !launch.variables.isOpen
        return isComplete ? standard : nil
    }

    /// The literal values that etcd refuses, whatever the other members have.
    fileprivate var refusedSettings: [(problem: BootstrapProblem, setting: String)] {
        guard !self.launch.runsKnownScript else { return [] }
        var refused: [(problem: BootstrapProblem, setting: String)] = []
        let entries = (self["initial-cluster"] ?? "").split(separator: ",").filter {
            !$0.allSatisfy(\.isWhitespace) && Self.isLiteral($0)
        }
        let urls = entries.compactMap {
            $0.wholeMatch(of: /[^=]*=\s*((?i:https?):\/\/[^\s\/=]*:\d*|unixs?:\S*)\s*/)?.1
        }
        if urls.count < entries.count { refused.append((.malformedList, "initial-cluster")) }
        if Set(urls).count < urls.count { refused.append((.duplicateURL, "initial-cluster")) }
        if let state = self["initial-cluster-state"], Self.isLiteral(state[...]),
            !["new", "existing"].contains(state)
        {
            refused.append((.unknownState, "initial-cluster-state"))
        }
        let discovery = ["discovery", "discovery-srv", "discovery-endpoints"].first {
            self[$0].map { Self.isLiteral($0[...]) } == true
        }
        if let discovery, !entries.isEmpty { refused.append((.listAndDiscovery, discovery)) }
        return refused
    }

    /// Braces belong to a template that some tool has yet to fill in.
    private static func isLiteral(_ text: Substring) -> Bool {
        Placeholder.firstName(in: String(text)) == nil && !text.contains(/[{}]/)
    }

    /// Whether it advertises `http://localhost:2380` for lack of a setting, and is listed with another URL.
    fileprivate func advertisesUnlistedDefault(_ entries: Set<Substring>) -> Bool {
        // A command that has the other peer settings as flags hardly takes this one from a hidden variable.
        let hasOnlyFlags =
            self.launch.missingFiles.isEmpty && self["initial-advertise-peer-urls"] == nil
            && ["initial-cluster", "listen-peer-urls"].allSatisfy(self.hasArgument)
        // A member that listens on 0.0.0.0 advertises the address of its default route instead.
        guard let name = self.bootstrapName,
            hasOnlyFlags || self.knownValue("initial-advertise-peer-urls", default: "") == "",
            self.knownValue("listen-peer-urls", default: "")?.contains("//0.0.0.0:") == false
        else { return false }
        return entries.filter { $0.hasPrefix("\(name)=") }.contains { entry in
            let url = entry.dropFirst(name.count + 1)
            let mayBeDefault =
                url.wholeMatch(of: /http:\/\/(localhost|127\..*|\[::1\]):2380\s*/) != nil
            return !url.isEmpty && Self.isLiteral(url) && !mayBeDefault
        }
    }

    /// The `NAME=URL` entries of `initial-cluster`; nil unless they are what etcd gets.
    fileprivate var listedEntries: Set<Substring>? {
        guard !self.discovers, !self.launch.runsKnownScript else { return nil }
        guard let list = self["initial-cluster"] else {
            // The default lists the member alone.
            guard self.knownValue("initial-cluster", default: "") != nil else { return nil }
            return self.bootstrapName.map { ["\($0)="] }
        }
        let entries = list.split(separator: ",")
        // An unresolved address does not hide a name, but an unresolved entry may.
        let hasNames = entries.allSatisfy { $0.prefixMatch(of: /[\w.-]+=/) != nil }
        return hasNames && (try? self.peers()) != nil ? Set(entries) : nil
    }

    fileprivate var bootstrapName: String? { self.knownValue("name", default: "default") }

    fileprivate var hasStateNew: Bool {
        self.knownValue("initial-cluster-state", default: "new") == "new"
    }

    /// Whether its own entries have other URLs than it advertises; host names may be equal once resolved.
    fileprivate func advertisesOtherURLs(than entries: Set<Substring>) -> Bool {
        guard let name = self.bootstrapName, let advertised = self["initial-advertise-peer-urls"]
        else { return false }
        let own = Set(advertised.split(separator: ","))
        let listed = Set(
            entries.filter { $0.hasPrefix("\(name)=") }.map { $0.dropFirst(name.count + 1) }
        )
        let areAddresses = own.union(listed).allSatisfy {
            $0.wholeMatch(of: /https?:\/\/[0-9.]+:[0-9]+/) != nil
        }
        return areAddresses && own != listed
    }

    /// The URLs in `initial-cluster`; nil unless all are known.
    private var listedURLs: Set<Substring>? {
        guard self.knownValue("initial-cluster", default: "") != nil else { return nil }
        return self.listedEntries.map { Set($0.map { $0.drop { $0 != "=" } }) }
    }

    private var token: String? { self.knownValue("initial-cluster-token", default: "etcd-cluster") }

    /// etcd derives the ID of a new cluster from the peer URLs and the token.
    fileprivate func foundsOtherCluster(than other: Member) -> Bool {
        if let own = self.token, let theirs = other.token, own != theirs { return true }
        guard let own = self.listedURLs, let theirs = other.listedURLs else { return false }
        return own != theirs
    }
}

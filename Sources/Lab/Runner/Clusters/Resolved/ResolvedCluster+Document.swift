package import Basics

extension ResolvedCluster {
    /// The cluster as a cluster file in which nothing is left to derive.
    ///
    /// Reading it back and resolving it gives this very cluster again.
    package var document: JSONText {
        let security = [("tls", self.tls), ("users", self.users)].compactMap { key, value in
            value.map { (key, JSONText.string($0.rawValue)) }
        }
        let members: [(String, JSONText)] = [
            ("apiVersion", .string("tern/v1")),
            ("kind", .string("Cluster")),
            ("name", .string(self.name)),
            ("token", .string(self.token)),
            ("initialState", .string(self.initialState.rawValue)),
            (
                "store",
                MemberStore(kind: self.storeKind, binary: self.binary, version: self.version)
                    .document
            ),
            ("members", .array(self.members.map(\.document))),
            ("links", .string(self.links.rawValue)),
            ("systemd", self.systemd.document),
            ("stateDirectory", .string(self.stateDirectory)),
        ]
        let launcher = self.launcher.map { [("launcher", JSONText.string($0.rawValue))] } ?? []
        let copy = self.copiesBinary.map { [("copyBinary", JSONText.boolean($0))] } ?? []
        return .object(members + security + launcher + copy)
    }
}

extension MemberStore {
    fileprivate var document: JSONText {
        let version = self.version.map { [("version", JSONText.string($0))] } ?? []
        return .object(
            [("kind", .string(self.kind.rawValue)), ("binary", .string(self.binary))] + version
        )
    }
}

extension ResolvedMember {
    fileprivate var document: JSONText {
        let urls: [(String, JSONText)] = [
            ("listenClient", .string("\(self.listenClientURL)")),
            ("advertiseClient", .string("\(self.advertiseClientURL)")),
            ("listenPeer", .string("\(self.listenPeerURL)")),
            ("advertisePeer", .string("\(self.advertisePeerURL)")),
        ]
        var members: [(String, JSONText)] = [("name", .string(self.name))]
        if self.networkNumber == nil {
            members += [("host", .string(self.host)), ("urls", .object(urls))]
        } else {
            // A file with links: netns cannot give addresses.
            let ports: [(String, JSONText)] = [
                ("client", .integer(self.advertiseClientURL.port)),
                ("peer", .integer(self.advertisePeerURL.port)),
            ]
            members.append(("ports", .object(ports)))
        }
        members.append(("dataDirectory", .string(self.dataDirectory)))
        if let unit = self.unit { members.append(("unit", .string(unit))) }
        if let store = self.store { members.append(("store", store.document)) }
        if !self.extraFlags.isEmpty {
            members.append(("flags", .object(self.extraFlags.map { ($0.name, .string($0.value)) })))
        }
        if !self.environment.isEmpty {
            let variables = self.environment.map { ($0.name, JSONText.string($0.value)) }
            members.append(("environment", .object(variables)))
        }
        if let client = self.client {
            members.append(("client", .object(client.named.map { ($0.name, .string($0.path)) })))
        }
        return .object(members)
    }
}

extension SystemdSettings {
    fileprivate var document: JSONText {
        let user = self.user.map { [("user", JSONText.string($0))] } ?? []
        let group = self.group.map { [("group", JSONText.string($0))] } ?? []
        let watchdog = self.watchdogMilliseconds.map { [("watchdog", Self.span($0))] } ?? []
        return .object(
            [
                ("restart", .string(self.restart.rawValue)),
                ("restartDelay", Self.span(self.restartDelayMilliseconds)),
                ("startLimitBurst", .integer(self.startLimitBurst)),
                ("startLimitInterval", Self.span(self.startLimitIntervalMilliseconds)),
                ("timeoutStop", Self.span(self.timeoutStopMilliseconds)),
                ("killSignal", .string(self.killSignal)),
                ("openFiles", .integer(self.openFilesMax)),
            ] + user + group + watchdog + [("hardening", .boolean(self.isHardened))]
        )
    }

    private static func span(_ milliseconds: Int) -> JSONText {
        .string(Quantity.text(of: .milliseconds(milliseconds)))
    }
}

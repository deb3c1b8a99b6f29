/// The fields of a history's header; `docs/reference/history-format.md` describes them.
package enum HeaderKey: String {
    case run, experiment, title, description, seed, startedAt, command, lab, epoch, expected
    case cluster, store, system, subject, lacks, security, links, zones, conditions, data,
        privateData
    case workload, reads, clients, rate, clientTimeout, prefix, otherKeys, autoCompaction
    case program, election, dependencies, kubernetes, apiservers, components, controllerLease
    case controllerManagers, differences, quota, roundTrip, syncTime, skipsSyncs, memoryLimit,
        startLimit
    case backupPeriod, promisedIsolation, finalRequests
    case livenessCheck, livenessPort, livenessDefect, startupCheck, startupPort, startupDefect
    case release, flagNames, servesKubernetes, differsIn, assessCommand, advisedCommand
    case indirectFlags, doubtfulProbes, bootstrap
    case endpointCheck, endpointTiming, endpointCloses, topology
    case anonymousAuth, kubernetesCompacts, substituteStore
    case heartbeatInterval = "heartbeat-interval"
    case electionTimeout = "election-timeout"

    /// The start of the name of a store flag's field.
    package static let flagPrefix = "flag."
    /// The same for a setting of a system's client.
    package static let settingPrefix = "setting."

    /// The name of the field with the declared exits of a service, or of the cluster's own store.
    package static func exits(ofService service: String?) -> String {
        service.map { "exits.\($0)" } ?? "exits"
    }

    /// The fields that have a value.
    package static func fields(_ values: KeyValuePairs<HeaderKey, String?>) -> [LabEvent.Field] {
        values.compactMap { key, value in value.map { LabEvent.Field(key.rawValue, $0) } }
    }
}

extension History {
    package subscript(key: HeaderKey) -> String? {
        self.header.first { $0.name == key.rawValue }?.value
    }

    /// The items of a field that is a list.
    package func words(of key: HeaderKey) -> [String] {
        (self[key] ?? "").split(separator: " ").map(String.init)
    }

    /// The values of a store flag, for all members or for single ones.
    package func values(ofFlag name: String) -> [String] {
        self.header.filter { $0.name.hasSuffix(name) }.map(\.value)
    }

    package func storeLacks(_ feature: String) -> Bool { self.words(of: .lacks).contains(feature) }

    /// Whether the lab sent requests, polled the members and changed the cluster through etcd's API.
    ///
    /// Otherwise the user's programs did that.
    package var hasEtcdAPI: Bool { self[.system] == nil && self.imported == nil }

    /// Whether the `version` of a key in a response means nothing.
    package var lacksVersions: Bool { self.storeLacks("version") }
}

extension [String] {
    /// The value of a header field that is a list; nil if it is empty.
    package var headerValue: String? { self.isEmpty ? nil : self.joined(separator: " ") }
}

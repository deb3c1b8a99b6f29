/// What a report says about a run beyond what its history tells.
package struct RunDetails: Sendable, Hashable {
    /// The run's identifier: the name of its directory.
    package var id = ""
    package var experiment = ""
    /// The experiment as it was run, every drawn value filled in (YAML).
    package var experimentText = ""
    /// The file of the run's directory that has it.
    package var experimentFile = RunFiles.experiment
    package var rerunCommand = ""
    package var seed: UInt64 = 0
    package var cluster = ""
    /// The store kind and version, such as `etcd 3.4.23`.
    package var store = ""
    /// What secured the cluster, such as `mutual TLS, users` or `none`; empty when that is not known.
    package var security = ""
    /// The kind of links: `proxy`, `direct`, `netns` or `hosts`; empty when that is not known.
    package var links = ""
    /// The lab's own version.
    package var lab = ""
    package var workload = ""
    /// When the run began, already formatted; reports have no clock of their own.
    package var startedAt = ""
    package var members: [MemberPage] = []
    /// The instances of the user's program, with their output.
    package var instances: [MemberPage] = []
    /// The logs around the first violation.
    package var witnessLog = MergedLog()
    /// The log lines from which the page shows those of a chosen time.
    package var logExcerpt = MergedLog()
    package var artefacts: [Artefact] = []
    /// The store flags that the user set.
    ///
    /// A single member's flag is named `MEMBER:NAME`, and a setting of a system's client `client:NAME`.
    package var flags: [String: String] = [:]
    package var electionBound: ElectionBound?
    /// The user's name and description of the experiment.
    package var title = ""
    package var description = ""
    /// The standing conditions of links and disks, the initial data and the control plane, as text.
    package var conditions = ""
    package var data = ""
    package var kubernetes = ""

    /// Flags as `NAME=VALUE`, sorted by name.
    package static func words(of flags: [String: String]) -> [String] {
        flags.map { "\($0)=\($1)" }.sorted()
    }

    package init() {}
}

/// What a report shows of one member's process.
package struct MemberPage: Sendable, Hashable {
    package var name: String
    package var arguments: [String]
    /// The text of its systemd unit.
    package var unit: String
    package var logTail: [String]
    /// How much of the log precedes `logTail`.
    package var logBytesOmitted: Int

    package init(
        name: String,
        arguments: [String] = [],
        unit: String = "",
        logTail: [String] = [],
        logBytesOmitted: Int = 0
    ) {
        self.name = name
        self.arguments = arguments
        self.unit = unit
        self.logTail = logTail
        self.logBytesOmitted = logBytesOmitted
    }
}

package struct Artefact: Sendable, Hashable {
    /// Its path relative to the run's directory.
    package var path: String
    package var bytes: Int

    package init(path: String, bytes: Int) {
        self.path = path
        self.bytes = bytes
    }
}

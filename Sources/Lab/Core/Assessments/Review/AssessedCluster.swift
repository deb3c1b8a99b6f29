import ClusterModel
import Histories
import LabEvents
import Timelines

/// The real cluster that an assessment is about, according to the history of its copy.
struct AssessedCluster {
    /// Nil if it is unknown.
    let release: EtcdRelease?
    /// Whether neither its file nor its members show that it runs etcd itself.
    let isEmulated: Bool
    /// The names of its flags, as they were written.
    let flags: [String]
    /// Those that may not be on its command line, where an unknown flag prevents a start.
    let indirectFlags: [String]
    /// Whether the probes of its file may not be its own; `container` then has none.
    let hasDoubtfulProbes: Bool
    /// Its probes, without their timing.
    let container: Container
    /// Nil if it is unknown.
    let servesKubernetes: Bool?
    /// Whether its apiservers are set not to compact the history.
    let lacksKubernetesCompaction: Bool
    let bootstrapProblems: [BootstrapProblem]
    let differences: [CopyDifference.Subject]

    init(of analysis: RunAnalysis) {
        let history = analysis.history
        self.differences = history.words(of: .differsIn).compactMap(CopyDifference.Subject.init)
        if let release = history[.release] {
            self.release = EtcdRelease(release)
        } else if history[.differences] != nil, self.differences.isEmpty {
            // Histories of 0.3.0 name the real release only in a sentence.
            self.release = nil
        } else {
            self.release = analysis.initialRelease
        }
        let initialEntries = analysis.entries(at: analysis.timeline.start(of: .load) ?? 0)
        self.isEmulated = history[.release] == nil && !initialEntries.contains(where: \.runsEtcd)
        self.flags = history.words(of: .flagNames)
        self.indirectFlags = history.words(of: .indirectFlags)
        self.bootstrapProblems = history.words(of: .bootstrap).compactMap(BootstrapProblem.init)
        self.hasDoubtfulProbes = history[.doubtfulProbes] != nil
        self.lacksKubernetesCompaction = history[.kubernetesCompacts] == "no"
        self.servesKubernetes =
            history[.kubernetes] != nil ? true : history[.servesKubernetes].map { $0 == "yes" }

        func probe(_ check: HeaderKey, _ port: HeaderKey, _ defect: HeaderKey) -> Container.Probe? {
            guard let check = history[check] else { return nil }
            var probe = Container.Probe()
            probe.check = check
            probe.port = history[port].flatMap(Container.Probe.Port.init) ?? probe.port
            probe.defect = history[defect].flatMap(Container.Probe.Defect.init)
            return probe
        }
        var container = Container()
        container.startupProbe = probe(.startupCheck, .startupPort, .startupDefect)
        container.livenessProbe = probe(.livenessCheck, .livenessPort, .livenessDefect)
        self.container = self.hasDoubtfulProbes ? Container() : container
    }
}

extension RunAnalysis {
    /// The oldest release that a member runs at the start of the load; nil if it is unknown.
    var initialRelease: EtcdRelease? { self.release(at: self.timeline.start(of: .load) ?? 0) }

    /// The oldest release that a member runs or emulates at a time; nil if it is unknown.
    ///
    /// In a mixed cluster only etcd counts, because `ternd` does not share the bugs of its release.
    func release(at time: Int64) -> EtcdRelease? {
        let entries = self.entries(at: time)
        let ofEtcd = entries.filter(\.runsEtcd)
        let releases = (ofEtcd.isEmpty ? entries : ofEtcd).compactMap { EtcdRelease($0.version) }
        return releases.min { ($0.minor, $0.patch ?? 0) < ($1.minor, $1.patch ?? 0) }
    }

    fileprivate func entries(at time: Int64) -> [RosterEvent.Entry] {
        self.timeline.members.compactMap { member in
            self.timeline.roles(of: member.name).last { $0.time.lowerBound <= time }?.entry
        }
    }
}

extension RosterEvent.Entry {
    fileprivate var runsEtcd: Bool { StoreKind(rawValue: self.kind)?.has(.etcdRelease) == true }
}

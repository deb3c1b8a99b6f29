import ClusterModel

/// The copy of a control plane, and what it lacks.
struct ImportedControlPlane {
    private(set) var copy = ControlPlane()
    private(set) var real = RealControlPlane()
    private(set) var notes: [String]

    /// `supplied` has the values of variables.
    init(_ settings: ControlPlaneSettings, members: Int, supplied: [String: String]) {
        self.notes = settings.notes
        self.real.release = settings.release
        self.real.hasEndpoint = settings.hasEndpoint
        self.real.dropped = Array(settings.others)
        self.copy.apiserverFlags = self.tuning(of: .apiserver, in: settings, supplied)
        self.copy.controllerManagerFlags = self.tuning(
            of: .controllerManager,
            in: settings,
            supplied
        )
        self.real.dropped.sort()
        self.chooseTopology(from: settings, count: min(members, 9))
        if let seconds = settings.apiserverGraceSeconds {
            self.copy.apiserverGracePeriod = .seconds(seconds)
            if self.copy.shutdownDelay >= .seconds(seconds) {
                self.notes.append(
                    "The apiserver's shutdown flags outlast its pod's grace period of \(seconds) s, after which the copy is killed too."
                )
            }
        }
        let flags = settings.flags[.apiserver] ?? [:]
        if flags["authentication-config"] != nil, flags["anonymous-auth"] == nil {
            self.notes.append(
                "The copy allows anonymous access, which your authentication-config may not; if your /readyz answers 401, add anonymous-auth: false to kubernetes.apiserverFlags."
            )
        }
        self.notes += self.real.differences(of: self.copy)
        if !self.real.unknown.isEmpty {
            let files = self.real.unknown.map { "\($0.rawValue).yaml" }.joined(separator: " and ")
            self.notes.append(
                "To copy the unknown settings, also give \(files), or the configuration of your distribution."
            )
        }
    }

    private mutating func tuning(
        of component: RealControlPlane.Component,
        in settings: ControlPlaneSettings,
        _ supplied: [String: String]
    ) -> [ServerFlag] {
        guard let flags = settings.flags[component] else {
            self.real.unknown.append(component)
            return []
        }
        var copied: [ServerFlag] = []
        for (name, text) in flags.sorted(by: { $0.key < $1.key })
        where !RealControlPlane.Component.replacedFlags.contains(name) {
            let value = Placeholder.filling(text, from: supplied)
            let isTuning = component.tuningFlags.contains(name)
            if isTuning, value.wholeMatch(of: /[\w.,#-]+/) != nil {
                copied.append(ServerFlag(name, value))
                continue
            }
            self.real.dropped.append("\(component.rawValue).\(name)")
            if isTuning, let variable = Placeholder.firstName(in: value) {
                self.notes.append("The flag \(name) \(Placeholder.complaint(about: variable)).")
            }
        }
        return copied
    }

    private mutating func chooseTopology(from settings: ControlPlaneSettings, count: Int) {
        self.copy.managerCount = count
        let usesSeveral = settings.flags[.apiserver]?["etcd-servers"]?.contains(",") == true
        guard usesSeveral || settings.hasExternalEtcd else {
            self.copy.topology = .stacked
            return self.notes.append(
                "Each apiserver of the copy uses only its own member; if yours use all, set kubernetes.topology to external."
            )
        }
        self.copy.count = count
        self.notes.append(
            "The copy has as many apiservers and controller-managers as members; set your numbers under kubernetes."
        )
    }
}

import ClusterModel
import YAMLFiles

extension Member {
    /// The limits of its container; nil if it has none that the lab can enforce.
    func container(_ input: inout Input) -> Container? {
        var container = Container()
        container.memoryLimit = self.launch.memoryLimit
        container.gracePeriod = self.launch.gracePeriod ?? container.gracePeriod
        let written = ["startupProbe", "livenessProbe"].map { key in
            self.launch.podContainer?[key].map { (key: key, probe: self.probe($0)) }
        }
        // Without its startup probe, a liveness probe would kill members that the real one spares.
        let lacksStartupProbe = written[0] != nil && written[0]?.probe == nil
        if !lacksStartupProbe {
            (container.startupProbe, container.livenessProbe) = (
                written[0]?.probe, written[1]?.probe
            )
        }
        input.dropped.formUnion(
            written.compactMap(\.self).filter { $0.probe == nil || lacksStartupProbe }.map(\.key)
        )
        return container.memoryLimit == nil && container.firstProbe == nil ? nil : container
    }

    /// Nil if the probe asks something else than etcd, or has a value that is no number.
    private func probe(_ value: YAMLValue) -> Container.Probe? {
        var probe = Container.Probe()
        if let command = value[path: "exec.command"] {
            guard let check = self.check(ofCommand: command.words) else { return nil }
            probe.check = check
        } else if let request = value["httpGet"] ?? value["tcpSocket"],
            let port = self.port(request["port"])
        {
            guard
                let check = value["httpGet"] == nil
                    ? Container.Probe.connect : Self.healthPath(request["path"]?.text ?? "/")
            else { return nil }
            (probe.check, probe.port) = (check, port)
        } else {
            return nil
        }
        let numbers = [
            "initialDelaySeconds", "periodSeconds", "timeoutSeconds", "failureThreshold",
        ].map { value[$0].map(\.integer) ?? 0 }
        guard case let known = numbers.compactMap(\.self).filter((0...3_600).contains),
            known.count == 4
        else { return nil }
        // Zero stands for the default.
        probe.initialDelay = .seconds(known[0])
        if known[1] > 0 { probe.period = .seconds(known[1]) }
        if known[2] > 0 { probe.timeout = .seconds(known[2]) }
        if known[3] > 0 { probe.failureThreshold = known[3] }
        return probe
    }

    /// The path, if it is one of etcd's own checks and can hold no secret.
    private static func healthPath(_ path: String) -> String? {
        let path = path.hasPrefix("/") ? path : "/\(path)"
        let pattern =
            /\/(health|livez|readyz|version|metrics)(\/[a-z_]+)?([?&](serializable=(true|false)|exclude=[A-Za-z_]+|verbose))*/
        return path.wholeMatch(of: pattern) == nil ? nil : path
    }

    private func port(_ value: YAMLValue?) -> Container.Probe.Port? {
        let named = self.launch.podContainer?["ports"]?.items.first {
            $0["name"]?.text == value?.text
        }
        guard let number = (named?["containerPort"] ?? value)?.text else { return nil }
        func listens(_ flag: String) -> Bool {
            (self[flag] ?? "").split(separator: ",").contains { $0.hasSuffix(":\(number)") }
        }
        if listens("listen-metrics-urls") { return .metrics }
        return listens("listen-client-urls") || listens("listen-client-http-urls")
            || number == "2379" ? .client : nil
    }

    /// The check that a command amounts to.
    private func check(ofCommand words: [String]) -> String? {
        let text = (words + words.compactMap { self.launch.mounts[$0]?.text }).joined(
            separator: " "
        )
        // A script with branches may pass although its check fails.
        guard !text.contains(/\bif\s|\|\|(?!\s*(exit [1-9]|false))|;\s*(true|:|exit 0)/) else {
            return nil
        }
        if text.contains("/opt/bitnami/scripts/etcd/healthcheck.sh") { return Container.Probe.read }
        if let url = text.firstMatch(of: /(?:curl|wget)\s.*:2379(\/[^\s"']*)/) {
            return Self.healthPath(String(url.1))
        }
        guard text.contains("etcdctl") else { return nil }
        if text.contains(/--consistency[= ]["']?s/) { return "/health?serializable=true" }
        if text.contains(/endpoint\s+health|\sget\s|cluster-health/) { return Container.Probe.read }
        return text.contains(/endpoint\s+status/) ? "/version" : nil
    }
}

import ClusterImport
import ClusterModel
import Clusters
import Testing

@Suite struct ControlPlaneImportTests {
    private static let etcd = "etcd --name a --election-timeout 900"
    private static let kubeadm = """
        kind: ClusterConfiguration
        kubernetesVersion: v1.31.2
        controlPlaneEndpoint: SECRET:6443
        apiServer:
          extraArgs: {anonymous-auth: "false", etcd-compaction-interval: "0", audit-log-path: SECRET}
        controllerManager:
          extraArgs: [{name: leader-elect-lease-duration, value: 137s}]
        """
    private static let talos = """
        machine: {type: controlplane}
        cluster:
          apiServer: {extraArgs: {etcd-compaction-interval: 0, audit-log-path: SECRET}}
        ---
        cluster:
          controllerManager: {extraArgs: {leader-elect-lease-duration: 137s}}
        """
    private static let rancher = """
        kube-apiserver-arg: [etcd-compaction-interval=0]
        kube-controller-manager-arg: --leader-elect-lease-duration=137s
        ---
        kube-apiserver-arg+: [audit-log-path=SECRET]
        """

    private func copy(_ files: KeyValuePairs<String, String>) throws -> Copy {
        try Copy(files) { ($0.nodes, $0.addsKubernetes) = (3, true) }
    }

    @Test(arguments: [Self.kubeadm, Self.talos, Self.rancher])
    func `each flag of a distribution is copied or listed`(_ text: String) throws {
        let copy = try self.copy(["c.yaml": text])
        let plane = try #require(copy.spec.kubernetes)
        #expect(plane.refusesAnonymous && !plane.compacts && plane.topology == .stacked)
        #expect(plane.controllerManagerFlags == [ServerFlag("leader-elect-lease-duration", "137s")])
        #expect(copy.spec.realCluster?.controlPlane?.dropped == ["kube-apiserver.audit-log-path"])
        #expect(
            copy.remarks.contains("lacks kube-apiserver.audit") && !copy.text.contains("SECRET")
        )
        let storeOnly = try Copy(["c.yaml": text]) { $0.nodes = 3 }
        #expect(storeOnly.spec.realCluster?.kubernetesCompacts == false)
    }

    @Test(arguments: [
        ("kube-apiserver-arg: [authentication-config=a]", false, true),
        ("kube-apiserver-arg: [authentication-config=a, anonymous-auth=false]", true, false),
        ("kube-apiserver-arg: [anonymous-auth=true]", false, false),
        (
            "kind: ClusterConfiguration\napiServer: {extraArgs: {authentication-config: a}}", false,
            true
        ),
    ])
    func `anonymous access is unknown if a file of the apiserver decides it`(
        _ text: String,
        _ isRefused: Bool,
        _ isUnknown: Bool
    ) throws {
        let copy = try self.copy(["c.yaml": text])
        #expect(copy.spec.kubernetes?.refusesAnonymous == isRefused)
        #expect(copy.remarks.contains("your authentication-config may not") == isUnknown)
    }

    @Test func `the address of an apiserver is no patch of Talos`() throws {
        let copy = try self.copy(["etcd.sh": Self.etcd, "v.yaml": "cluster: {apiServer: host}"])
        #expect(copy.spec.kubernetes?.refusesAnonymous == false)
        #expect(copy.spec.realCluster?.controlPlane?.unknown.count == 2)
    }

    @Test func `a pod that turns off compaction counts without a control plane too`() throws {
        let pod =
            "kind: Pod\nspec: {containers: [{name: kube-apiserver, args: [--etcd-compaction-interval=0]}]}"
        let copy = try Copy(["c.yaml": "kind: ClusterConfiguration", "api.yaml": pod]) {
            $0.nodes = 3
        }
        #expect(copy.spec.realCluster?.kubernetesCompacts == false)
        #expect(!copy.remarks.contains("Nothing is copied"))
    }

    @Test func `the endpoint is a difference until the file describes it`() throws {
        let spec = try self.copy(["c.yaml": Self.kubeadm]).spec
        let real = try #require(spec.realCluster?.controlPlane)
        var plane = try #require(spec.kubernetes)
        #expect(real.release == "1.31.2" && real.unknown.isEmpty)
        #expect(real.differences(of: plane).contains { $0.contains("has an endpoint") })
        plane.endpoint = ControlPlaneEndpoint()
        #expect(!real.differences(of: plane).contains { $0.contains("endpoint") })
    }

    @Test func `a pod gives its component's settings, and the others stay unknown`() throws {
        let pod = """
            kind: Pod
            spec:
              terminationGracePeriodSeconds: 45
              containers:
              - name: kube-apiserver
                image: registry.k8s.io/kube-apiserver:v1.30.1
                command: [kube-apiserver, --shutdown-delay-duration, 70s, '--etcd-servers=a,b']
                args: [--event-ttl=$(TTL), --watch-cache]
                livenessProbe: {httpGet: {path: /livez}}
            """
        let copy = try self.copy(["etcd.sh": Self.etcd, "api.yaml": pod])
        let plane = try #require(copy.spec.kubernetes)
        let real = try #require(copy.spec.realCluster?.controlPlane)
        #expect(plane.apiserverFlags.map(\.value) == ["70s", "true"])
        #expect(plane.topology == .external && plane.apiserverGracePeriod == .seconds(45))
        #expect(real.unknown == [.controllerManager] && real.release == "1.30.1")
        #expect(real.dropped == ["kube-apiserver.event-ttl", "kube-apiserver.livenessProbe"])
        #expect(copy.remarks.contains("--set TTL=") && copy.remarks.contains("outlast"))
        #expect(!copy.remarks.contains("Nothing is copied"))
    }

    @Test(
        arguments: [
            ("0 */6 * * *", 360), ("*/15 * * * *", 15), ("30 2 * * *", 1_440), ("0 */5 * * *", nil),
            ("*/15 2 * * *", nil), ("0 0 * * 1", nil), ("*/0 * * * *", nil), ("", nil),
        ] as [(String, Int?)]
    )
    func `a schedule of snapshots is copied if its period is constant`(
        _ cron: String,
        _ minutes: Int?
    ) throws {
        let copy = try self.copy(["c.yaml": "etcd-snapshot-schedule-cron: '\(cron)'"])
        #expect(copy.spec.backups?.period == minutes.map { .seconds($0 * 60) })
        #expect(copy.remarks.contains("schedule-cron") == (minutes == nil))
    }
}

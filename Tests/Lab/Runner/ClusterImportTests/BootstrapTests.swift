import ClusterImport
import ClusterModel
import Clusters
import Testing

/// `BootstrapProblemTests` shows with etcd what each problem does.
@Suite struct BootstrapTests {
    private static let one = "--initial-cluster a=http://a:1"
    private static let two = "\(one),b=http://b:1"
    private static let three = "\(two),c=http://c:1"
    /// Every command first has a listener on 0.0.0.0, with which it needs to advertise no URL.
    private static let listener = "--listen-peer-urls http://10.0.0.1:1"
    private static let existing = "--initial-cluster-state existing"

    private static let clusters: [(commands: [String], problems: [BootstrapProblem])] = [
        (["--name a \(three)", "--name b \(three)"], []),
        (["--name a \(three) --force-new-cluster"], [.forceNewCluster]),
        (["--name a \(three) --force-new-cluster=false"], []),
        (["--name d \(three)"], [.memberNotListed]),
        (
            [
                "--name a --initial-cluster a=http://10.0.0.1:1 --initial-advertise-peer-urls http://10.0.0.9:1"
            ], [.memberNotListed]
        ),
        (["--name a \(three) --initial-advertise-peer-urls http://10.0.0.9:1"], []),
        ([three], [.memberNotListed]),
        (["--name %H \(three)"], []),
        (["--name a \(two)", "--name c \(three)"], [.listsDiffer]),
        (["--name a \(two)", "--name b \(two) --initial-cluster-token other"], [.listsDiffer]),
        (["--name a \(two)", "--name c \(three) \(existing)"], []),
        // The lists of kubeadm grow from node to node.
        (
            ["--name a \(one)", "--name b \(two) \(existing)", "--name c \(three) \(existing)"],
            [.foundsOwnCluster]
        ),
        (["--name a \(one)"], []),
        (["--name a --initial-cluster http://a:1,http://b:1"], [.malformedList]),
        (["--name a --initial-cluster a,b,c"], [.malformedList]),
        (["--name a \(one),b=b:1"], [.malformedList]),
        (["--name a \(one),b=http://b"], [.malformedList]),
        (["--name a \(one),b=http://b:1/"], [.malformedList]),
        (["--name a \(one),b=http://[::2]:1,c=unix://c:1,"], []),
        (["--name a \(one),b=http://%H:1,c=http://%H:1"], []),
        (["--name a \(two),c=http://b:1"], [.duplicateURL]),
        (["--name a \(two) \(listener)"], [.defaultPeerURL]),
        (["--name a \(two) \(listener) \(existing)"], []),
        (["--name a --initial-cluster a=http://localhost:2380 \(listener)"], []),
        (["--name a \(two) --initial-cluster-state old"], [.unknownState]),
        (["--name a \(two) --discovery-srv example.org"], [.listAndDiscovery]),
    ]

    @Test(arguments: Self.clusters)
    func `the import finds exactly the problems that the commands have`(
        _ commands: [String],
        _ problems: [BootstrapProblem]
    ) throws {
        let units = commands.enumerated().map {
            "# /etc/systemd/system/etcd\($0).service\n[Service]\nExecStart=/usr/bin/etcd --listen-peer-urls http://0.0.0.0:1 \($1)\n"
        }
        let copy = try Copy(["units": units.joined()])
        #expect(copy.spec.realCluster?.bootstrap ?? [] == problems)
        for problem in BootstrapProblem.allCases {
            #expect(copy.remarks.contains(problem.consequence) == problems.contains(problem))
        }
    }

    @Test func `a command line with the other peer settings must advertise its URL`() throws {
        let copy = try Copy(["start.sh": "etcd --name a \(Self.two) \(Self.listener)"])
        #expect(copy.spec.realCluster?.bootstrap == [.defaultPeerURL])
    }

    @Test func `one member of several that has no list founds its own cluster`() throws {
        let copy = try Copy(["a.service": "[Service]\nExecStart=/bin/etcd --name a"]) {
            $0.nodes = 3
        }
        #expect(copy.spec.realCluster?.bootstrap == [.foundsOwnCluster])
    }

    @Test func `settings that the input may not show are not judged`() throws {
        let branch = "if [ -f x ]; then etcd --name a --force-new-cluster; fi"
        let script =
            "if [ -f x ]; then exec etcd --name a; else exec etcd --name a --force-new-cluster; fi"
        let variables = "ETCD_NAME=a\nETCD_INITIAL_CLUSTER=a=http://a:1"
        for files: KeyValuePairs in [
            ["start.sh": script], ["start.sh": branch], ["etcd.env": variables],
        ] {
            #expect(try Copy(files) { $0.nodes = 3 }.spec.realCluster?.bootstrap == nil)
        }
    }
}

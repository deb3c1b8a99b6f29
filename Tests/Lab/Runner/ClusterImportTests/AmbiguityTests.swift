import ClusterImport
import ClusterModel
import Clusters
import Testing

/// Inputs that could be taken for another cluster.
@Suite struct AmbiguityTests {
    @Test func `a drop-in belongs to the unit of its directory`() throws {
        let unit = "[Service]\nExecStart=/usr/bin/etcd --max-wals 1"
        let dropIn = "[Service]\nEnvironment=ETCD_UNSAFE_NO_FSYNC=true"
        let copy = try Copy(["a.service": unit, "b.service": unit, "b.service.d/o.conf": dropIn]) {
            $0.member = "a.service"
        }
        #expect(copy.flags == ["max-wals": "1"])
        #expect(
            Copy.refusal(of: ["a.service": unit, "b.service": unit, "o.conf": dropIn]).contains(
                "several units"
            )
        )
    }

    @Test func `the alternatives of a script are named`() throws {
        let script =
            "if [ -f x ]; then exec etcd --name a --max-wals 5; else exec etcd --name a; fi"
        #expect(try Copy(["start.sh": script]).remarks.contains("differ in max-wals"))
    }

    @Test(arguments: ["7 1.9 0.8 1121 661 ? S<sl Mar02 88:10", "7 1 2 09:14 ? 01:28:10", ""])
    func `the user etcd in a line of ps is not the program`(_ columns: String) throws {
        let copy = try Copy(["ps": "etcd \(columns) /usr/bin/etcd --max-wals=3"])
        #expect(copy.flags == ["max-wals": "3"])
    }

    @Test(arguments: [
        ("StatefulSet", "ownerReferences: [{kind: StatefulSet, name: kv}]", 2),
        ("StatefulSet", "namespace: a", 2),
        ("Deployment", "ownerReferences: [{kind: ReplicaSet, name: kv-5d9c}]", 2),
        ("StatefulSet", "ownerReferences: [{kind: StatefulSet, name: other}]", 3),
        ("StatefulSet", "namespace: b", 3),
    ])
    func `a pod is not counted beside its controller`(
        _ kind: String,
        _ metadata: String,
        _ count: Int
    ) throws {
        let spec = "spec: {containers: [{image: etcd, args: [--discovery-srv=kv]}]}"
        let copy = try Copy([
            "pod.yaml": "kind: Pod\nmetadata: {name: kv-0, \(metadata)}\n\(spec)",
            "controller.yaml": """
            kind: \(kind)
            metadata: {name: kv, namespace: a}
            spec: {replicas: 2, template: {\(spec)}}
            """,
        ])
        #expect(copy.spec.members.count == count)
    }

    @Test func `two commands have two names`() {
        let names = ["/a", "/b"].map {
            Copy.refusal(of: ["start.sh": "etcd --max-wals $(cat \($0))"]).split(separator: " ")
                .last
        }
        #expect(names[0] != names[1] && names.allSatisfy { $0?.hasPrefix("cat_") == true })
    }

    @Test func `an unknown number of replicas is not one, and alpine has no release`() throws {
        func set(_ replicas: String) -> String {
            "kind: StatefulSet\nspec: {replicas: \(replicas), template: {spec: {containers: [{name: etcd, image: 'alpine:3.19', command: [etcd]}]}}}"
        }
        #expect(Copy.refusal(of: ["set.yaml": set("'{{ .Values.replicas }}'")]).contains("--nodes"))
        #expect(try Copy(["set.yaml": set("1")]).spec.store.release == "unknown")
    }

    @Test func `a later file of k3s replaces the arguments, also by the default`() throws {
        let copy = try Copy([
            "1.yaml": "etcd-arg: [election-timeout=9000, max-wals=1]",
            "2.yaml": "etcd-arg: [election-timeout=5000]",
        ]) { $0.nodes = 3 }
        #expect(copy.flags["election-timeout"] == "5000" && copy.flags["max-wals"] == nil)
    }

    @Test func `a variable without a value comes from the environment of Compose`() throws {
        let copy = try Copy([
            "compose.yaml": "services: {kv: {image: etcd, environment: {ETCD_MAX_WALS: }}}",
            ".env": "ETCD_MAX_WALS=3",
        ])
        #expect(copy.flags == ["max-wals": "3"])
    }

    @Test func `a value that begins with dashes is not shown`() throws {
        #expect(
            try !Copy(["etcd.env": "ETCD_MAX_WALS=3\nDB_PASSWORD=--hidden"]).text.contains("hidden")
        )
    }
}

import ClusterImport
import ClusterModel
import Clusters
import Testing

@Suite struct FormatTests {
    @Test(arguments: [
        "kind: Pod\nspec: {containers: [{image: etcd, args: [--max-wals=3]}]}",
        "services: {kv: {image: etcd, command: --max-wals=3}}",
        "kind: ClusterConfiguration\netcd: {local: {extraArgs: {max-wals: 3}}}",
        "cluster: {etcd: {extraArgs: {max-wals: 3}}}",
        "etcd-arg: [max-wals=3]",
        "max-wals: 3",
    ])
    func `an ordinary key does not change the format`(_ text: String) throws {
        func settings(_ text: String) throws -> [Substring] {
            let copy = try Copy(["c.yaml": text]) { $0.nodes = 3 }
            #expect(copy.flags["max-wals"] == "3")
            // A key that is a flag of etcd is listed by its name.
            return copy.text.split(separator: "\n").filter {
                !$0.contains(/^#|otherFlags:|indirectFlags:/)
            }
        }
        let expected = try settings(text)
        for key in ["name: a", "data-dir: /a", "debug: true", "backup: {image: etcd}"] {
            #expect(try settings("\(key)\n\(text)") == expected, "\(key)")
        }
    }

    @Test(arguments: [
        "name: a\ndata-dir: /a\nlog-level: info",
        "cni: cilium\ndata-dir: /a",
        "kv: {image: etcd, net: host}\nweb: {build: .}",
        "services: {etcd: {build: ., environment: [ETCD_NAME=a]}}",
        "kind: ConfigMap\ndata: {ClusterConfiguration: 'kind: ClusterConfiguration'}",
        "ETCD_DATA_DIR=/a",
    ])
    func `a file without tuning is recognised`(_ text: String) throws {
        #expect(try Copy(["input": text]) { $0.nodes = 3 }.spec.members.count == 3)
    }

    @Test(arguments: [
        "name: etcd\nversion: 1.0.0",
        "name: pg\nscope: db\netcd: {host: a}",
        "data-dir: /a\ntoken: b",
        "replicas: 3\netcd: {image: etcd}",
        "cni: calico\netcd_version: 3.5.9",
        "cluster: {etcd: {endpoints: [a], ca: b}}",
        "apiVersion: installer.kubesphere.io/v1alpha1\nkind: ClusterConfiguration",
        "kind: EtcdCluster\nspec: {size: 3}",
        "kind: Pod\nspec: {containers: [{name: etcd}]}",
        "services: {etcd: {ports: [2379]}}",
        "- name: start\n  shell: etcd --name a",
        "start etcd:\n  cmd.run:\n  - name: etcd --name a",
        "ETCD_ENDPOINTS=a\nETCD_CERT_FILE=/a",
        "KUBE_ARGS='--etcd-servers=a --feature-gates=A=true'",
        "[Unit]\nDescription=etcd backup\n[Timer]\nOnCalendar=daily",
        "",
    ])
    func `a file of another kind is refused`(_ text: String) {
        #expect(Copy.refusal(of: ["input": text]).contains("found no etcd here; give"))
    }

    @Test(arguments: [
        ("nodes: [{address: a, role: [etcd]}]\nservices: {etcd: {image: etcd}}", "RKE's"),
        ("services: {etcd: {extra_args: {max-wals: 3}}}", "with --command"),
        ("etcd: {image: etcd, replicas: 3}", "has no key replicas"),
        ("- {op: add, path: /cluster/etcd/extraArgs}", "give the patched file"),
        ("machine: {type: worker}\ncluster: {id: a}", "a worker runs no etcd"),
        ("disable-etcd: true", "this server runs no etcd"),
        ("cluster-init: true\nsnapshot-count: 5", "has keys of both"),
    ])
    func `a file that resembles a format is refused with its cause`(_ text: String, _ cause: String)
    {
        #expect(Copy.refusal(of: ["input": text]).contains(cause))
    }

    @Test func `only etcd's configuration stands for a config file`() throws {
        let compose = "name: a\nservices: {kv: {image: etcd, command: --config-file=/kv.yml}}"
        let request = "the settings are in /kv.yml"
        #expect(Copy.refusal(of: ["kv.yml": compose]).contains(request))
        #expect(
            Copy.refusal(of: ["c.yml": compose, "app.yml": "name: a\nport: 1"]).contains(request)
        )
        #expect(try Copy(["c.yml": compose, "copy.yml": "max-wals: 3"]).flags == ["max-wals": "3"])
        #expect(try Copy(["c.yml": compose, "kv.yml": "data-dir: /a"]).flags.isEmpty)
    }

    @Test func `a further file of another kind is named`() throws {
        let copy = try Copy(["etcd.yml": "max-wals: 3", "app.yml": "name: a\nport: 1"])
        #expect(copy.spec.members.count == 1 && copy.remarks.contains("Nothing is copied from"))
    }
}

import Testing

@Suite struct EmptyConfigurationTests {
    private static let unit =
        "[Service]\nExecStart=/usr/bin/etcd --election-timeout 900 --config-file /etc/etcd.yaml"

    @Test(arguments: ["", "#name: one\n", "---\n", "{}", "name:\n"], ["etcd.yaml", "copy.yml"])
    func `a configuration file without settings means etcd's defaults`(
        _ text: String,
        _ name: String
    ) throws {
        let copy = try Copy(["etcd.service": Self.unit, name: text])
        #expect(copy.flags.isEmpty && copy.remarks.contains("\(name) has no settings"))
    }

    @Test(arguments: ["ETCD_NAME=a", "colour: red"])
    func `a given file with other content is not asked for again`(_ text: String) {
        let refusal = Copy.refusal(of: ["etcd.service": Self.unit, "etcd.yaml": text])
        #expect(refusal.contains("etcd.yaml:1:1: found no setting of etcd"))
    }
}

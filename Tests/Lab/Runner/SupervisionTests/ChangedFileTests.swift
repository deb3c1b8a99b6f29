import ClusterCommands
import ClusterModel
import Clusters
import Launchers
import Platform
import Supervision
import TestSupport
import Testing

/// Changes of the file of an installed cluster that never runs.
@Suite struct ChangedFileTests {
    private static let head = "apiVersion: tern/v1\nkind: Cluster\nname: lab\n"
    private let scratch: TemporaryDirectory

    init() throws {
        self.scratch = try TemporaryDirectory()
    }

    private func cluster(_ keys: String, at address: String = "10.0.0.1") throws -> ResolvedCluster
    {
        let text = Self.head + "members: [{name: n1, host: host1, address: \(address)}]\n" + keys
        let options = ResolutionOptions(
            stateDirectory: self.scratch.path,
            links: .direct,
            machine: Machine(hostName: "workstation", addresses: []),
            environment: [:],
            needsBinary: false
        )
        var cluster = try ClusterSpec(parsing: text, file: "f").resolve(options)
        cluster.isInstalled = true
        return cluster
    }

    /// The connection flags of a backup by the unit of `new`, beside a stand-in for a member of `running`.
    private func backup(
        by new: ResolvedCluster,
        beside running: ResolvedCluster,
        state: String = "active"
    ) async throws -> String {
        let path = self.scratch.path
        let unit = try #require(
            UnitRenderer(new, source: "f").all().first { $0.name == new.backupServiceName }
        )
        let program = try #require(BackupCommand(of: new)).program
        let text = unit.text.replacing("%t/", with: "\(path)/").replacing(program, with: "echo")
        let file = try UnitFile(parsing: text, name: unit.name)
        let command = try #require(file.value("ExecStart", in: "Service"))
        let words = try file.words(ofCommand: command).map { $0.replacing("$$", with: "$") }
        let flags = BackupScript.savedFlags(of: new.members[0], in: new, after: running)
        let script = """
            cd \(ShellWord.quoted(path))
            mkdir -p \(new.startedFilesName)
            saved=\(new.startedFilesName)/first\(BackupScript.flagsSuffix)
            \(flags.map { "echo \(ShellWord.quoted($0)) >$saved" } ?? "rm -f $saved")
            echo 'case $5 in ActiveState) echo \(state);; MainPID) echo $PID;; *) echo first;; esac' >systemctl
            chmod +x systemctl
            PATH=$PWD:$PATH sh -c 'shift; PID=$$ "$@"; exit' sh "$@"
            """
        let url = "--advertise-client-urls=\(running.members[0].advertiseClientURL)"
        let output = try await LocalFiles().run("/bin/sh", ["-c", script, "sh", url] + words)
        return output.split(whereSeparator: \.isWhitespace)
            .filter { $0.hasPrefix("--endpoints") || $0.hasPrefix("--cacert") }.sorted()
            .joined(separator: " ")
    }

    @Test func `a backup reaches a member with its old settings, but only while it runs`()
        async throws
    {
        let plain = try self.cluster("backups: {}")
        let moved = try self.cluster("backups: {}\nports: {client: 2479, peer: 2380}")
        let secure = try self.cluster("backups: {}\ntls: auto")
        let (old, new) = ("--endpoints=http://10.0.0.1:2379", "--endpoints=http://10.0.0.1:2479")
        #expect(try await self.backup(by: moved, beside: plain) == old)
        #expect(try await self.backup(by: moved, beside: plain, state: "inactive") == new)
        #expect(try await self.backup(by: moved, beside: moved) == new)
        #expect(try await self.backup(by: secure, beside: plain) == old)
        let trusting = try await self.backup(by: secure, beside: secure)
        #expect(trusting.hasPrefix("--cacert="))
        #expect(try await self.backup(by: plain, beside: secure) == trusting)
    }

    @Test func `without the CA's key, the advice installs the record only where that can work`()
        async throws
    {
        let old = try self.cluster("tls: auto")
        try ClusterSecrets(old).prepare()
        try Files.remove("\(ClusterSecrets(old).path)/etcd/ca.key")
        let moved = try self.cluster("tls: auto", at: "10.0.0.2")
        var options = InstallationOptions()
        func advice(_ new: ResolvedCluster, down: [String] = [], fits: Bool) async -> String {
            do {
                try await options.checkCanCertify(new, after: old, down: down, command: "it") {
                    fits
                }
                return ""
            } catch {
                return "\(error)"
            }
        }
        let withFile = "tern down lab and add --new-ca --clients-trust-new-ca to it"
        #expect(await advice(old, fits: false).isEmpty)
        #expect(await advice(moved, fits: true).contains("tern units install lab --new-ca"))
        #expect(await advice(moved, fits: false).contains(withFile))
        #expect(await advice(moved, down: ["n1"], fits: true).contains(withFile))
        options.clientsTrustNewAuthority = true
        #expect(await advice(moved, fits: false).contains(withFile))
        options.addsAuthority = true
        #expect(await advice(moved, fits: false).isEmpty)
    }

    @Test func `the advice to install a file repeats the options`() throws {
        let file = "\(self.scratch.path)/lab.yaml"
        try Files.writeAtomically((Self.head + "members: 1\n").utf8, to: file)
        func command(name: String?) throws -> String {
            try UpRequest(
                word: file,
                nodes: nil,
                name: name,
                store: StoreChoice(.tern),
                catalog: ClusterCatalog(root: "\(self.scratch.path)/clusters")
            ).installCommand
        }
        #expect(try command(name: nil) == "tern units install \(file) --store tern")
        #expect(try command(name: "other").contains("name: other"))
    }
}

import ArgumentParser
import Basics
import Clusters
import TLS

struct PKICommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pki",
        abstract: "Makes, renews and examines certificates, under kubeadm's names.",
        example: "tern pki init --name n1 --host 10.0.0.1",
        subcommands: [Init.self, Issue.self, Rotate.self, Inspect.self, Explain.self]
    )

    struct Place: ParsableArguments {
        @Option(help: "The directory that has etcd/ca.crt.", completion: .directory)
        var dir = "pki"

        @Option(help: "How long a certificate is valid.")
        var days = 365

        func open() throws -> PKIDirectory { try PKIDirectory(self.dir, days: self.days) }
    }

    struct Init: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Makes what is missing of an authority and one member's certificates.",
            usage: "tern pki init [<options>]",
            example: "tern pki init --name n1 --host 10.0.0.1"
        )

        @Option(help: "The member's name, which is its certificates' common name.")
        var name = "etcd"

        @Option(help: "A name or address of the member besides loopback's; may be repeated.")
        var host: [String] = []

        @OptionGroup var place: Place

        func run() throws {
            let paths = try self.place.open().initialise(member: self.name, hosts: self.host)
            if paths.isEmpty { note("nothing is missing; what is there keeps its names and hosts") }
            for path in paths { print(path) }
        }
    }

    struct Issue: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Makes one more certificate.",
            usage: "tern pki issue <name> [<options>]",
            example: "tern pki issue alice --days 30"
        )

        @Argument(help: "The name of its files, and its common name.")
        var name: String

        @Option(help: "What it may stand for; a peer is both.")
        var usage = Issuance.Usage.client

        @Option(help: "A name or address that it is for; may be repeated.")
        var host: [String] = []

        @OptionGroup var place: Place

        func run() throws {
            let paths = try self.place.open()
                .issue(self.name, commonName: self.name, hosts: self.host, usage: self.usage)
            for path in paths { print(path) }
        }
    }

    struct Rotate: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Renews certificates; their keys and names stay.",
            example: "tern pki rotate --days 90"
        )

        @Argument(help: "Which; without any, those that init makes.")
        var names: [String] = []

        @OptionGroup var place: Place

        func run() throws {
            for path in try self.place.open().rotate(self.names) { print(path) }
        }
    }

    struct Inspect: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Says of certificates whom they are for, and until when.",
            discussion: "Exits with 1 when one has expired or is not yet valid.",
            example: "tern pki inspect pki/etcd/server.crt"
        )

        @Argument(help: "Files in PEM.", completion: .file())
        var files: [String]

        func run() throws {
            let found = try PKIError.from { try self.files.map(Inspection.file) }
            for line in found.flatMap(\.lines) { print(line) }
            guard found.allSatisfy(\.isTimely) else {
                throw PKIError("not all are valid at this time", exitCode: 1)
            }
        }
    }

    struct Explain: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Shakes hands with a port, and says which certificate breaks which rule.",
            usage: "tern pki explain <endpoint> [<options>]",
            discussion: "Exits with 1 when the handshake fails.",
            example: "tern pki explain https://127.0.0.1:2379 --cacert pki/etcd/ca.crt"
        )

        @Argument(help: "https://HOST:PORT, of clients, peers or metrics.")
        var endpoint: String

        @OptionGroup var tls: TLSOptions

        func run() async throws {
            let whole = self.endpoint.contains("://") ? self.endpoint : "https://\(self.endpoint)"
            guard let url = try? MemberURL(parsing: whole, defaultPort: 2379), url.scheme == .https,
                !url.host.isEmpty
            else { throw PKIError("\(self.endpoint) is not https://HOST:PORT") }
            let tls = try self.tls.context()
            do { try await Inspection.handshake(host: url.host, port: url.port, tls) } catch {
                throw PKIError("\(url): \(error)", exitCode: 1)
            }
            print("\(url): both ends accept each other")
        }
    }
}

extension Issuance.Usage: ExpressibleByArgument {}

import PKI
import ArgumentParser
import Basics
import Clusters
import TLS

struct PKICommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pki",
        abstract: "Create, renew and inspect TLS certificates.",
        discussion: "The files have the same names as kubeadm's.",
        example: "tern pki init --name n1 --host 10.0.0.1",
        subcommands: [Init.self, Issue.self, Rotate.self, Inspect.self, Explain.self]
    )

    struct Place: ParsableArguments {
        @Option(help: "Directory that contains etcd/ca.crt.", completion: .directory)
        var dir = "pki"

        @Option(help: "Validity of new certificates, in days.")
        var days = 365

        func open() throws -> PKIDirectory { try PKIDirectory(self.dir, days: self.days) }
    }

    struct Init: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Create a CA and one member's certificates, if missing.",
            usage: "tern pki init [<options>]",
            example: "tern pki init --name n1 --host 10.0.0.1"
        )

        @Option(help: "Member name, used as the certificates' common name.")
        var name = "etcd"

        @Option(help: "Host name or IP address of the member, in addition to loopback. Repeatable.")
        var host: [String] = []

        @OptionGroup var place: Place
        @OptionGroup var options: OutputOptions

        func run() throws {
            let paths = try self.place.open().initialise(member: self.name, hosts: self.host)
            if paths.isEmpty {
                note("all files already exist; their names and hosts are unchanged")
            }
            try self.options.printFiles(paths)
        }
    }

    struct Issue: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Issue an additional certificate.",
            usage: "tern pki issue <name> [<options>]",
            example: "tern pki issue alice --days 30"
        )

        @Argument(help: "Base name of the files, and the common name.")
        var name: String

        @Option(help: "Key usage; peer means both client and server.")
        var usage = Issuance.Usage.client

        @Option(help: "Host name or IP address to include. Repeatable.")
        var host: [String] = []

        @OptionGroup var place: Place
        @OptionGroup var options: OutputOptions

        func run() throws {
            let paths = try self.place.open()
                .issue(self.name, commonName: self.name, hosts: self.host, usage: self.usage)
            try self.options.printFiles(paths)
        }
    }

    struct Rotate: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Renew certificates, keeping their keys and names.",
            usage: "tern pki rotate [<names> ...] [<options>]",
            example: "tern pki rotate --days 90"
        )

        @Argument(help: "Certificates to renew. By default, those that init creates.")
        var names: [String] = []

        @OptionGroup var place: Place
        @OptionGroup var options: OutputOptions

        func run() throws {
            try self.options.printFiles(self.place.open().rotate(self.names))
        }
    }

    struct Inspect: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Print the subject, hosts and expiry of certificates.",
            discussion: "Exits with 1 if a certificate has expired or is not yet valid.",
            example: "tern pki inspect pki/etcd/server.crt"
        )

        private struct Result: Encodable {
            let file: String
            /// A description of each certificate in the file.
            let certificates: [String]
            let isValid: Bool
        }

        @Argument(help: "PEM files.", completion: .file())
        var files: [String]

        @OptionGroup var options: OutputOptions

        func run() throws {
            let found = try PKIError.from { try self.files.map(Inspection.file) }
            let results = zip(self.files, found).map {
                Result(file: $0, certificates: $1.lines, isValid: $1.isTimely)
            }
            print(
                try self.options.show(results, as: found.flatMap(\.lines).joined(separator: "\n"))
            )
            guard found.allSatisfy(\.isTimely) else {
                throw PKIError("a certificate has expired or is not yet valid", exitCode: 1)
            }
        }
    }

    struct Explain: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Attempt a TLS handshake and explain any failure.",
            usage: "tern pki explain <endpoints> ... [<options>]",
            discussion: "Exits with 1 if a handshake fails.",
            example: "tern pki explain https://127.0.0.1:2379 --cacert pki/etcd/ca.crt"
        )

        private struct Result: Encodable {
            let endpoint: String
            var succeeded = true
            var problem: String?
        }

        @Argument(
            help: "Client, peer or metrics URLs (https://HOST:PORT), separated by commas or spaces."
        )
        var endpoints: [EndpointList]

        @OptionGroup var tls: TLSOptions
        @OptionGroup var options: OutputOptions

        func run() async throws {
            let urls = try self.endpoints.flatMap(\.items).map(Self.url)
            let tls = try self.tls.context()
            var results: [Result] = []
            for url in urls {
                var result = Result(endpoint: "\(url)")
                do {
                    try await Inspection.handshake(host: url.host, port: url.port, tls)
                    if self.options.output == .text { print("\(url): TLS handshake succeeded") }
                } catch {
                    (result.succeeded, result.problem) = (false, "\(error)")
                }
                results.append(result)
            }
            if self.options.output == .json { print(try results.json()) }
            let failures = results.compactMap { result in
                result.problem.map { "\(result.endpoint): \($0)" }
            }
            guard failures.isEmpty else {
                throw PKIError(failures.joined(separator: "\n"), exitCode: 1)
            }
        }

        private static func url(_ endpoint: String) throws -> MemberURL {
            let whole = endpoint.contains("://") ? endpoint : "https://\(endpoint)"
            guard let url = try? MemberURL(parsing: whole, defaultPort: 2379), url.scheme == .https,
                !url.host.isEmpty
            else { throw PKIError("invalid endpoint \(endpoint): expected https://HOST:PORT") }
            return url
        }
    }
}

extension OutputOptions {
    /// Prints the paths of the files that a command wrote.
    fileprivate func printFiles(_ paths: [String]) throws {
        guard self.output == .text else { return print(try ["files": paths].json()) }
        for path in paths { print(path) }
    }
}

extension Issuance.Usage: ExpressibleByArgument {}

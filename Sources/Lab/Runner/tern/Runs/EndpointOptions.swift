import YAMLFiles
import ArgumentParser
import Glibc
import Platform
import Runs
import TLS

/// The options of `tern run` for a cluster that already runs, with the names that `ternctl` uses.
struct EndpointOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Comma-separated client URLs of a running cluster to test. Repeatable.",
            valueName: "urls"
        )
    )
    var endpoints: [EndpointList] = []

    @Option(
        help: ArgumentHelp(
            "Start of the run's fresh key prefix. The default is /.",
            valueName: "text"
        )
    )
    var prefix: String?

    @Option(
        help: ArgumentHelp(
            "Most bytes to write, such as 1GiB. The default is \(SpaceAccount.usualBudget >> 20)MiB if the cluster does not report its quota.",
            valueName: "size"
        ),
        transform: { text in
            guard let bytes = Int(text) ?? Quantity.bytes(parsing: text), bytes > 0 else {
                throw ValidationError("give a size such as 500MiB")
            }
            return bytes
        }
    )
    var writeBudget: Int?

    @OptionGroup var tls: TLSOptions

    @Flag(
        name: .customLong("insecure-skip-tls-verify"),
        help: "Do not verify the servers' certificates."
    )
    var skipsVerification = false

    @Option(
        help: ArgumentHelp(
            "User to authenticate as. Without a password, uses ETCDCTL_PASSWORD or prompts.",
            valueName: "name[:password]"
        )
    )
    var user: String?

    @Option(help: "Password for --user.")
    var password: String?

    func validate() throws {
        let given: KeyValuePairs = [
            "--prefix": self.prefix != nil, "--cacert": self.tls.cacert != nil,
            "--cert": self.tls.cert != nil, "--key": self.tls.key != nil,
            "--insecure-skip-tls-verify": self.skipsVerification, "--user": self.user != nil,
        ]
        if self.endpoints.isEmpty, let option = given.first(where: \.value) {
            throw ValidationError("\(option.key) requires --endpoints")
        }
        if self.password != nil, self.user == nil {
            throw ValidationError("--password requires --user")
        }
        if self.password != nil, self.user?.contains(":") == true {
            throw ValidationError("give the password in --user or in --password, not in both")
        }
    }

    /// Nil without `--endpoints`.
    func settings() throws -> EndpointSettings? {
        guard !self.endpoints.isEmpty else { return nil }
        var settings = EndpointSettings(
            endpoints: self.endpoints.resolvingMembers(),
            parent: self.prefix ?? "/"
        )
        if self.tls.isGiven || self.skipsVerification {
            settings.tls = try self.tls.context(verifiesServers: !self.skipsVerification)
            settings.security.append(self.tls.cert == nil ? "TLS" : "mutual TLS")
        }
        settings.user = try self.user.map(self.credentials)
        if settings.user != nil { settings.security.append("users") }
        let values: KeyValuePairs = [
            "--prefix": self.prefix, "--cacert": self.tls.cacert, "--cert": self.tls.cert,
            "--key": self.tls.key, "--user": settings.user?.name,
        ]
        settings.arguments = values.flatMap { option, value in value.map { [option, $0] } ?? [] }
        if self.skipsVerification { settings.arguments.append("--insecure-skip-tls-verify") }
        return settings
    }

    private func credentials(_ user: String) throws -> (name: String, password: String) {
        if let colon = user.firstIndex(of: ":") {
            return (String(user[..<colon]), String(user[colon...].dropFirst()))
        }
        if let password = self.password ?? Environment.get("ETCDCTL_PASSWORD") {
            return (user, password)
        }
        guard isatty(STDIN_FILENO) == 1, let typed = getpass("Password: ") else {
            throw ValidationError(
                "--user \(user) needs a password: set ETCDCTL_PASSWORD, or give --password"
            )
        }
        return (user, String(cString: typed))
    }
}

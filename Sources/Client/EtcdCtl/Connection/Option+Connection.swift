/// Whom a command talks to, and how. The other names are those of etcdctl for API v2.
extension Option {
    static let connection: [Option] = [
        .endpoints, .cacert, .cert, .key, .user, .password, .token, .commandTimeout, .dialTimeout,
        .keepaliveTime, .keepaliveTimeout, .requestBytesMax, .receivedBytesMax, .insecureTransport,
        .skipVerify, .discovery, .discoveryName, .insecureDiscovery, .debug,
    ]

    static let endpoints = Option(
        "endpoints",
        .list("URLS"),
        "Comma-separated client URLs of the members.",
        standard: "127.0.0.1:2379",
        others: ["endpoint", "peers", "C"]
    )
    static let cacert = Option(
        "cacert",
        .text("FILE"),
        "CA file for verifying servers.",
        others: ["ca-file"]
    )
    static let cert = Option(
        "cert",
        .text("FILE"),
        "Client certificate file.",
        others: ["cert-file"]
    )
    static let key = Option("key", .text("FILE"), "Client key file.", others: ["key-file"])
    static let user = Option(
        "user",
        .text("NAME[:PASSWORD]"),
        "User to authenticate as; prompts if no password is given.",
        others: ["username", "u"]
    )
    static let password = Option("password", .text("PASSWORD"), "Password for authentication.")
    static let token = Option(
        "auth-jwt-token",
        .text("TOKEN"),
        "Token to use instead of --user and --password (API v3)."
    )
    static let commandTimeout = Option(
        "command-timeout",
        .duration,
        "Timeout for a request, including retries.",
        standard: "5s",
        others: ["total-timeout"]
    )
    static let dialTimeout = Option(
        "dial-timeout",
        .duration,
        "Timeout for connecting.",
        standard: "2s",
        others: ["timeout"]
    )
    static let keepaliveTime = Option(
        "keepalive-time",
        .duration,
        "Idle time before a keepalive ping; at least 10s.",
        standard: "2s"
    )
    static let keepaliveTimeout = Option(
        "keepalive-timeout",
        .duration,
        "Timeout for a keepalive ping.",
        standard: "6s"
    )
    static let requestBytesMax = Option(
        "max-request-bytes",
        .integer,
        "Maximum request size; 0 for 2 MiB."
    )
    static let receivedBytesMax = Option(
        "max-recv-bytes",
        .integer,
        "Maximum response size; 0 for 2 GiB."
    )
    static let insecureTransport = Option(
        "insecure-transport",
        .boolean,
        "Set to false to use TLS for endpoints without a scheme.",
        standard: "true"
    )
    static let skipVerify = Option(
        "insecure-skip-tls-verify",
        .boolean,
        "Skip server certificate verification (insecure: allows impersonation)."
    )
    static let discovery = Option(
        "discovery-srv",
        .text("DOMAIN"),
        "Discover endpoints from this domain's SRV records.",
        others: ["d", "D"]
    )
    static let discoveryName = Option(
        "discovery-srv-name",
        .text("NAME"),
        "Suffix of the SRV service name."
    )
    static let insecureDiscovery = Option(
        "insecure-discovery",
        .boolean,
        "Set to false to accept only SRV records for TLS.",
        standard: "true"
    )
    static let debug = Option("debug", .boolean, "Print the settings in use to standard error.")
}

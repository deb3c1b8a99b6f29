/// Whom a command talks to, and how. The other names are those of etcdctl for API v2.
extension Option {
    static let connection: [Option] = [
        .endpoints, .cacert, .cert, .key, .user, .password, .commandTimeout, .dialTimeout,
        .keepaliveTime, .keepaliveTimeout, .requestBytesMax, .receivedBytesMax, .insecureTransport,
        .skipVerify, .discovery, .discoveryName, .insecureDiscovery, .debug,
    ]

    static let endpoints = Option(
        "endpoints",
        .list("URLS"),
        "The members' client URLs, with commas between.",
        standard: "127.0.0.1:2379",
        others: ["endpoint", "peers", "C"]
    )
    static let cacert = Option(
        "cacert",
        .text("FILE"),
        "The authorities to trust.",
        others: ["ca-file"]
    )
    static let cert = Option(
        "cert",
        .text("FILE"),
        "The certificate to show.",
        others: ["cert-file"]
    )
    static let key = Option("key", .text("FILE"), "The certificate's key.", others: ["key-file"])
    static let user = Option(
        "user",
        .text("NAME[:PASSWORD]"),
        "Whom to log in as; a missing password is asked for.",
        others: ["username", "u"]
    )
    static let password = Option("password", .text("PASSWORD"), "The user's password.")
    static let commandTimeout = Option(
        "command-timeout",
        .duration,
        "How long a request may take with all its attempts.",
        standard: "5s",
        others: ["total-timeout"]
    )
    static let dialTimeout = Option(
        "dial-timeout",
        .duration,
        "How long connecting may take.",
        standard: "2s",
        others: ["timeout"]
    )
    static let keepaliveTime = Option(
        "keepalive-time",
        .duration,
        "Idle time before a member is pinged; raised to at least 10s.",
        standard: "2s"
    )
    static let keepaliveTimeout = Option(
        "keepalive-timeout",
        .duration,
        "How long a ping's answer may take.",
        standard: "6s"
    )
    static let requestBytesMax = Option(
        "max-request-bytes",
        .integer,
        "The largest request; 0 for 2 MiB."
    )
    static let receivedBytesMax = Option(
        "max-recv-bytes",
        .integer,
        "The largest answer; 0 for 2 GiB."
    )
    static let insecureTransport = Option(
        "insecure-transport",
        .boolean,
        "With =false, speak TLS to endpoints without a scheme.",
        standard: "true"
    )
    static let skipVerify = Option(
        "insecure-skip-tls-verify",
        .boolean,
        "Trust any certificate; anybody can then pose as a member."
    )
    static let discovery = Option(
        "discovery-srv",
        .text("DOMAIN"),
        "Take the endpoints from this domain's SRV records.",
        others: ["d", "D"]
    )
    static let discoveryName = Option("discovery-srv-name", .text("NAME"), "The records' suffix.")
    static let insecureDiscovery = Option(
        "insecure-discovery",
        .boolean,
        "With =false, take only the records for TLS.",
        standard: "true"
    )
    static let debug = Option("debug", .boolean, "Say on the error output what is used.")
}

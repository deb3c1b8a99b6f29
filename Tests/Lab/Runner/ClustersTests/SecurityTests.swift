import Launchers
import Basics
import Clusters
import Platform
import TestSupport
import Testing

@Suite struct SecurityTests {
    static let mistakes: [(String, String)] = [
        ("members: 1\ntls: auto\nscheme: http", "f:6:9: tls: auto requires https for every URL"),
        (
            "tls: auto\nmembers: [{name: a, urls: {advertisePeer: 'http://127.0.0.1:1'}}]",
            "f:5:43: tls: auto requires https for every URL"
        ),
        (
            "members: 1\ntls: auto\nstore: {flags: {peer-key-file: k}}",
            "f:6:32: tls: auto sets --peer-key-file; to use your own certificates, set scheme:"
                + " https instead"
        ),
        (
            "members: 1\ntls: auto\nclient: {cacert: a}",
            "f:6:1: tls: auto generates the client's files; remove either tls or client"
        ),
        (
            "tls: auto\nmembers: [{name: a, address: 192.0.2.10}]\nlauncher: process",
            "f:4:6: tls: auto generates certificates on this machine, but a runs on 192.0.2.10;"
                + " set launcher: systemd, which copies them there"
        ),
        (
            "members: 1\nclient: {cert: c}",
            "f:5:1: the client's cert and key must be set together"
        ),
        (
            "members: [{name: a, client: {cacert: a}}]",
            "f:4:21: the client's files are not used with http; set scheme: https"
        ),
        (
            "members: 1\nusers: auto\nstore: {flags: {bcrypt-cost: 11}}",
            "f:5:8: with bcrypt-cost 11 a login exceeds the lab's timeout for a member; users:"
                + " auto allows at most 10"
        ),
    ]

    @Test(arguments: Self.mistakes)
    func `a mistake about TLS or users is told in one sentence`(
        _ text: String,
        _ sentence: String
    ) throws {
        #expect(try ClusterFileTests.problems(text) == [sentence])
    }

    static let clusters: [(String, String)] = [
        ("", "none"), ("users: auto", "no TLS, users"), ("tls: auto", "mutual TLS"),
        ("tls: auto\nusers: auto", "mutual TLS, users"),
        (
            "scheme: https\nclient: {cert: c, key: k}\nstore: {flags: {cert-file: c, key-file: k,"
                + " trusted-ca-file: a, peer-auto-tls: true, peer-client-cert-auth: true}}",
            "mutual TLS for clients, TLS for peers"
        ),
    ]

    @Test(arguments: Self.clusters)
    func `a cluster says what secures it, and keeps that when it is printed`(
        _ text: String,
        _ words: String
    ) throws {
        let options = ResolutionOptions(needsBinary: false)
        let whole = ClusterFileTests.head + "members: 2\n" + text
        let cluster = try ClusterSpec(parsing: whole, file: "f").resolve(options)
        #expect(cluster.security == words)
        let printed = try ClusterSpec(parsing: cluster.document.pretty, file: "f")
        #expect(try printed.resolve(options) == cluster)
    }

    @Test func `tokens are masked wherever the output is cut`() {
        let said = """
            W | auth: invalid auth token: AbCdEfGhIjKlMnOp.17
            request "authenticate:<name:root simple_token:AbCdEfGhIjKlMnOp>" took too long
            nothing secret: AbCdEfGhIjKlMnOp.17
            {"msg":"invalid auth token","token":"eyJh.eyJl.x-y_z"}
            """
        let masked = """
            W | auth: invalid auth token: ****************.17
            request "authenticate:<name:root simple_token:****************>" took too long
            nothing secret: AbCdEfGhIjKlMnOp.17
            {"msg":"invalid auth token","token":"***************"}
            """
        let bytes = Array(said.utf8)
        for cut in 1..<bytes.count {
            var mask = TokenMask()
            let passed = [bytes[..<cut], bytes[cut...], []].flatMap { mask.pass($0) }
            #expect(String(decoding: passed, as: UTF8.self) == masked)
        }
    }
}

import COpenSSL
import Glibc
import NIOCore
import NIOPosix
import Platform
import TLS
import TestSupport
import Testing
import X509Support

@Suite struct HandshakeProviderTests {
    @Test(arguments: [
        "AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305_SHA256", "AES_128_CBC_SHA",
        "AES_256_CBC_SHA", "AES_128_CBC_SHA256",
    ])
    func `every cipher carries an answer`(cipher: String) async throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/own.pem"
        let names = Draft.alternativeNames([ASN1(0x87, bytes: [127, 0, 0, 1])])
        let own = Draft.sign(Draft.certificate("own", by: "own", [names]))
        let content = own.pem() + Draft.privateKey.pem("PRIVATE KEY")
        try Files.writeAtomically(Array(content.utf8), to: path)
        var settings = TLSSettings(pair: .init(certificate: path, key: path), authorities: path)
        (settings.cipherSuites, settings.versionMax) = (["TLS_ECDHE_ECDSA_WITH_\(cipher)"], .v12)
        let context = try TLSContext(settings)
        let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let handler = try TLSHandler(serving: context, protocols: ["http/1.1"]) {
                        $0.writeAndFlush(ByteBuffer(string: "hello"), promise: nil)
                    }
                    try channel.pipeline.syncOperations.addHandler(handler)
                }
            }.bind(host: "127.0.0.1", port: 0).get()
        defer { listener.close(promise: nil) }
        let port = try #require(listener.localAddress?.port)
        try await Inspection.handshake(host: "127.0.0.1", port: port, context)
        withExtendedLifetime(directory) {}
    }

    @Test func `it is used before OpenSSL 3.2`() async {
        await #expect(processExitsWith: .success) {
            let isSlow = OPENSSL_version_major() == 3 && OPENSSL_version_minor() < 2
            exit(try Self.isInUse(configuration: "") == isSlow ? 0 : 1)
        }
    }

    @Test func `it is not used if the system asks for other providers`() async {
        await #expect(processExitsWith: .success) {
            let providers = "providers = all\n[all]\ndefault = on\nbase = on\n[on]\nactivate = 1"
            exit(try Self.isInUse(configuration: providers) ? 1 : 0)
        }
    }

    @Test func `it is not used if the system asks for FIPS`() async {
        await #expect(processExitsWith: .success) {
            let rules = "alg_section = rules\n[rules]\ndefault_properties = fips=yes"
            exit(try Self.isInUse(configuration: rules) ? 1 : 0)
        }
    }

    @Test func `it is not used if the system asks for another random generator`() async {
        await #expect(processExitsWith: .success) {
            let generator = "random = rules\n[rules]\nrandom = HASH-DRBG\ndigest = SHA256"
            exit(try Self.isInUse(configuration: generator) ? 1 : 0)
        }
    }

    /// For a new process only, because OpenSSL reads its configuration once.
    private static func isInUse(configuration: String) throws -> Bool {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/openssl.cnf"
        let content = "openssl_conf = main\n[main]\n\(configuration)\n"
        try Files.writeAtomically(Array(content.utf8), to: path)
        setenv("OPENSSL_CONF", path, 1)
        return withExtendedLifetime(directory) { HandshakeProvider.isInUse }
    }
}

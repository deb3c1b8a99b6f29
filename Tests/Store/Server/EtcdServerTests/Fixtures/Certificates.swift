import EtcdAPI
import EtcdClient
import NIOPosix
import TLS
import TestSupport
import Testing

/// Certificates that `openssl` has made, good ones and bad ones; each is `NAME.crt` with `NAME.key`.
enum Certificates {
    private static let script = #"""
        set -e; cd "$1"; : > index; echo 10 > serial
        printf '%s\n' '[ca]' default_ca=d '[d]' database=index serial=serial new_certs_dir=. \
            default_md=sha256 default_days=2 default_crl_days=2 unique_subject=no policy=p '[p]' \
            commonName=supplied > conf
        ec='-newkey ec -pkeyopt ec_paramgen_curve:P-256'
        openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=etcd-ca -keyout ca.key -out ca.crt
        openssl req -x509 -nodes $ec -subj /CN=other-ca -keyout other.key -out other.crt
        issue() {
            name=$1 by=$2; printf "$3\n" > ext; shift 3
            openssl req -nodes $ec -subj /CN=$name -keyout $name.key -out csr
            openssl ca -batch -notext -config conf -cert $by.crt -keyfile $by.key -extfile ext \
                -in csr -out $name.crt "$@"
        }
        here=subjectAltName=IP:127.0.0.1
        both="extendedKeyUsage=serverAuth,clientAuth\n$here"
        for name in good second revoked; do issue $name ca "$both"; done
        issue expired ca "$both" -startdate 20200101000000Z -enddate 20210101000000Z
        issue early ca "$both" -startdate 20900101000000Z -enddate 20910101000000Z
        issue foreign other "$both"
        issue misused ca "extendedKeyUsage=codeSigning\n$here"
        issue misnamed ca subjectAltName=IP:127.9.9.9
        issue named ca subjectAltName=DNS:localhost
        issue nameless ca keyUsage=digitalSignature
        issue middle ca 'basicConstraints=CA:TRUE'
        issue chained middle "$both"; cat middle.crt >> chained.crt
        issue usurped second "$both"; cat second.crt >> usurped.crt
        crl() { openssl ca -config conf -cert ca.crt -keyfile ca.key "$@"; }
        crl -gencrl -out empty.crl
        crl -revoke revoked.crt; crl -gencrl -out revoked.pem
        openssl crl -in revoked.pem -outform der -out revoked.crl
        """#

    private static let made = Task {
        let directory = try TemporaryDirectory()
        let result = try await BuiltTool.run("/bin/sh", ["-c", script, "sh", directory.path])
        guard result.status == 0 else { throw FixtureError("openssl: \(result.errors)") }
        return directory
    }

    /// Where they are, for who changes none.
    static var directory: String { get async throws { try await Self.made.value.path } }

    /// A stage that has copies of them all.
    static func stage() async throws -> Stage {
        let stage = try Stage()
        try await stage.shell("cp \(try await Self.directory)/*.[ck][re][tyl] .")
        return stage
    }

    /// The flags with which one side of a member shows a certificate and trusts `ca`.
    static func flags(_ name: String, prefix: String = "") -> [String] {
        ["cert-file=\(name).crt", "key-file=\(name).key", "trusted-ca-file=ca.crt"]
            .map { "--\(prefix)\($0)" }
    }
}

extension Stage {
    func shell(_ line: String) async throws {
        let result = try await self.run(["/bin/bash", "-o", "pipefail", "-ec", line])
        try #require(result.status == 0, "\(line): \(result.errors)")
    }

    func settings(_ name: String?) -> TLSSettings {
        TLSSettings(
            pair: name.map {
                .init(certificate: "\(self.path)/\($0).crt", key: "\(self.path)/\($0).key")
            },
            authorities: "\(self.path)/ca.crt"
        )
    }

    /// What curl gets with a certificate, or its complaint.
    func curl(_ name: String?, _ words: String...) async throws -> String {
        let own = name.map { ["--cert", "\($0).crt", "--key", "\($0).key"] } ?? []
        let result = try await self.run(
            ["curl", "-sS", "--noproxy", "*", "--max-time", "60", "--cacert", "ca.crt"] + own
                + words
        )
        return result.status == 0 ? result.output : "refused: \(result.errors)"
    }
}

extension EtcdClient {
    convenience init(_ url: String, _ settings: TLSSettings) throws {
        var options = EtcdClientOptions(mode: .lab, timeout: .seconds(60))
        options.connectTimeout = .seconds(60)
        options.tls = try TLSContext(settings)
        self.init(
            endpoints: [try Endpoint(parsing: url)],
            group: MultiThreadedEventLoopGroup.singleton,
            options: options
        )
    }

    /// What becomes of a put on a connection of its own: "OK", or the error.
    static func put(_ url: String, _ settings: TLSSettings) async throws -> String {
        let client = try EtcdClient(url, settings)
        var outcome = "OK"
        do { _ = try await client.put(PutRequest(key: [1], value: [2])) } catch {
            outcome = "\(error)"
        }
        await client.shutdown()
        return outcome
    }
}

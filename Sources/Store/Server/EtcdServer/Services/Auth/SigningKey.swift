import Basics
import COpenSSL
import Platform
import StoreBasics
import TLS

/// Makes and checks the signatures of JSON Web Tokens (RFC 7518 §3, RFC 8037).
final class SigningKey: Sendable {
    private enum Family: String, CaseIterable {
        case hmac = "HS"
        case rsa = "RS"
        case pss = "PS"
        case ecdsa = "ES"
        case eddsa = "EdDSA"
    }

    let method: String
    let canSign: Bool
    private let family: Family
    /// Of the digest; 0 for EdDSA, which has its own.
    private let bits: Int
    /// OpenSSL lets threads share a key that none of them changes.
    private nonisolated(unsafe) let key: OpaquePointer

    init(_ signing: LoginConfiguration.Signing) throws(ProgramError) {
        let method = signing.method
        let family = Family.allCases.first { method.hasPrefix($0.rawValue) }
        let rest = String(method.dropFirst(family?.rawValue.count ?? 0))
        guard let family, (family == .eddsa ? [""] : ["256", "384", "512"]).contains(rest) else {
            throw LoginConfiguration.refusal(
                """
                sign-method \(GoValue.quoted(method)) is not supported; use EdDSA, or HS, \
                RS, PS or ES with 256, 384 or 512
                """
            )
        }
        self.method = method
        self.family = family
        self.bits = Int(rest) ?? 0
        self.canSign = !signing.privateKey.isEmpty
        self.key = try Self.load(signing, isSecret: family == .hmac)
        let fits =
            switch family {
            case .hmac: true
            case .rsa, .pss: EVP_PKEY_is_a(self.key, "RSA") == 1
            case .eddsa: EVP_PKEY_is_a(self.key, "ED25519") == 1
            case .ecdsa:
                EVP_PKEY_is_a(self.key, "EC") == 1
                    && EVP_PKEY_get_bits(self.key) == (self.bits == 512 ? 521 : self.bits)
            }
        guard fits else { throw LoginConfiguration.refusal("the key is not valid for \(method)") }
    }

    deinit { EVP_PKEY_free(self.key) }

    // Keys.

    private static func load(
        _ signing: LoginConfiguration.Signing,
        isSecret: Bool
    ) throws(ProgramError) -> OpaquePointer {
        guard !signing.privateKey.isEmpty else {
            guard !isSecret, !signing.publicKey.isEmpty else {
                throw LoginConfiguration.refusal("jwt needs priv-key=FILE")
            }
            return try Self.read(signing.publicKey, "public key in PEM", Self.publicKey)
        }
        if isSecret {
            return try Self.read(signing.privateKey, "secret") { bytes in
                bytes.isEmpty
                    ? nil : EVP_PKEY_new_raw_private_key(EVP_PKEY_HMAC, nil, bytes, bytes.count)
            }
        }
        let key = try Self.read(signing.privateKey, "private key in PEM without a passphrase") {
            // Without a function of ours OpenSSL would ask the terminal for a passphrase.
            PEM.reading($0) { PEM_read_bio_PrivateKey($0, nil, { _, _, _, _ in -1 }, nil) }
        }
        guard !signing.publicKey.isEmpty else { return key }
        let other = try Self.read(signing.publicKey, "public key in PEM", Self.publicKey)
        defer { EVP_PKEY_free(other) }
        guard EVP_PKEY_eq(key, other) == 1 else {
            throw LoginConfiguration.refusal(
                "\(signing.publicKey) is not the public key of \(signing.privateKey)"
            )
        }
        return key
    }

    private static func read(
        _ path: String,
        _ kind: String,
        _ make: ([UInt8]) -> OpaquePointer?
    ) throws(ProgramError) -> OpaquePointer {
        defer { ERR_clear_error() }
        let bytes: [UInt8]
        do { bytes = try Files.read(path, bytesMax: Files.smallFileBytesMax) } catch {
            throw LoginConfiguration.refusal("\(error)")
        }
        guard let key = make(bytes) else {
            throw LoginConfiguration.refusal("\(path) contains no \(kind)")
        }
        return key
    }

    /// A certificate stands for its key, as in etcd.
    private static func publicKey(_ bytes: [UInt8]) -> OpaquePointer? {
        if let key = PEM.reading(bytes, { PEM_read_bio_PUBKEY($0, nil, nil, nil) }) { return key }
        guard let certificate = PEM.reading(bytes, { PEM_read_bio_X509($0, nil, nil, nil) }) else {
            return nil
        }
        defer { X509_free(certificate) }
        return X509_get_pubkey(certificate)
    }

    // Signatures.

    func sign(_ message: [UInt8]) -> [UInt8]? {
        var signature = [UInt8](repeating: 0, count: max(64, Int(EVP_PKEY_get_size(self.key))))
        var count = signature.count
        let isSigned = self.withContext(EVP_DigestSignInit) {
            EVP_DigestSign($0, &signature, &count, message, message.count) == 1
        }
        guard isSigned else { return nil }
        signature.removeLast(signature.count - count)
        return self.family == .ecdsa ? self.pair(of: signature) : signature
    }

    func verify(_ signature: [UInt8], of message: [UInt8]) -> Bool {
        if self.family == .hmac {
            guard let right = self.sign(message), right.count == signature.count else {
                return false
            }
            return CRYPTO_memcmp(right, signature, right.count) == 0
        }
        guard let signature = self.family == .ecdsa ? self.sequence(of: signature) : signature
        else { return false }
        return self.withContext(EVP_DigestVerifyInit) {
            EVP_DigestVerify($0, signature, signature.count, message, message.count) == 1
        }
    }

    private typealias Beginning = (
        OpaquePointer?, UnsafeMutablePointer<OpaquePointer?>?, OpaquePointer?, OpaquePointer?,
        OpaquePointer?
    ) -> Int32

    private func withContext(_ begin: Beginning, _ body: (OpaquePointer) -> Bool) -> Bool {
        guard let context = EVP_MD_CTX_new() else { return false }
        defer {
            EVP_MD_CTX_free(context)
            // TLS, on the same thread, would take what is left for its own failure.
            ERR_clear_error()
        }
        var settings: OpaquePointer?
        let digest = self.bits == 0 ? nil : EVP_get_digestbyname("SHA\(self.bits)")
        guard begin(context, &settings, digest, nil, self.key) == 1 else { return false }
        if self.family == .pss {
            guard EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING) == 1,
                EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_DIGEST) == 1
            else { return false }
        }
        return body(context)
    }

    // A token has ECDSA's two numbers side by side, OpenSSL has them in a sequence of DER.

    private var numberBytes: Int32 { (EVP_PKEY_get_bits(self.key) + 7) / 8 }

    private func pair(of sequence: [UInt8]) -> [UInt8]? {
        let signature = sequence.withUnsafeBufferPointer { bytes in
            var start = bytes.baseAddress
            return d2i_ECDSA_SIG(nil, &start, bytes.count)
        }
        guard let signature else { return nil }
        defer { ECDSA_SIG_free(signature) }
        return [ECDSA_SIG_get0_r(signature), ECDSA_SIG_get0_s(signature)].flatMap { number in
            var bytes = [UInt8](repeating: 0, count: Int(self.numberBytes))
            BN_bn2binpad(number, &bytes, self.numberBytes)
            return bytes
        }
    }

    private func sequence(of pair: [UInt8]) -> [UInt8]? {
        let half = self.numberBytes
        guard pair.count == 2 * Int(half), let signature = ECDSA_SIG_new() else { return nil }
        defer { ECDSA_SIG_free(signature) }
        let second = Array(pair.suffix(Int(half)))
        guard
            ECDSA_SIG_set0(signature, BN_bin2bn(pair, half, nil), BN_bin2bn(second, half, nil)) == 1
        else { return nil }
        var bytes = [UInt8](repeating: 0, count: Int(EVP_PKEY_get_size(self.key)))
        let count = bytes.withUnsafeMutableBufferPointer { bytes in
            var start = bytes.baseAddress
            return i2d_ECDSA_SIG(signature, &start)
        }
        return count > 0 ? Array(bytes.prefix(Int(count))) : nil
    }
}

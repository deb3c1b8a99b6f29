import COpenSSL

/// OpenSSL's default provider without the decoders and ciphers that no handshake uses.
///
/// Before version 3.2, OpenSSL goes through all algorithms and decoders of a library context for each
/// certificate that it receives, which costs more than checking a signature. Handshakes therefore get a
/// library context with shorter lists. The entries are the default provider's own, and run with its state.
package enum HandshakeProvider {
    package static var isInUse: Bool { Self.library != nil }

    /// The library context for handshakes; nil, which stands for the process's own, if that must be used.
    ///
    /// It is never freed.
    nonisolated(unsafe) static let library: OpaquePointer? = {
        defer { ERR_clear_error() }
        guard OPENSSL_version_major() == 3, OPENSSL_version_minor() < 2, Self.original != nil,
            let library = OSSL_LIB_CTX_new()
        else { return nil }
        let start: Start = { _, _, functions, state in
            functions?.pointee = HandshakeProvider.functions
            state?.pointee = OSSL_PROVIDER_get0_provider_ctx(HandshakeProvider.original)
            return 1
        }
        guard OSSL_PROVIDER_add_builtin(library, Self.name, start) == 1,
            OSSL_PROVIDER_load(library, Self.name) != nil
        else {
            OSSL_LIB_CTX_free(library)
            return nil
        }
        return library
    }()

    private static let name = "tern-handshake"
    /// Those that `PublicKeyInfo` allows.
    private static let keyTypes: Set = ["RSA", "RSA-PSS", "EC", "ED25519", "ED448"]
    /// The ciphers of `CipherSuites`, and the forms in which OpenSSL combines CBC with its MAC.
    private static let ciphers = Set(
        ["GCM", "CBC", "CBC-HMAC-SHA1", "CBC-HMAC-SHA256"]
            .flatMap { ["AES-128-\($0)", "AES-256-\($0)"] } + ["ChaCha20-Poly1305"]
    )

    /// The default provider; nil if `openssl.cnf` asks for another one, FIPS or another random generator.
    private nonisolated(unsafe) static let original: OpaquePointer? = {
        var active: [OpaquePointer?] = []
        guard OPENSSL_init_ssl(UInt64(OPENSSL_INIT_LOAD_CONFIG), nil) == 1 else { return nil }
        let result = withUnsafeMutablePointer(to: &active) { list in
            OSSL_PROVIDER_do_all(
                nil,
                { provider, list in
                    list?.assumingMemoryBound(to: [OpaquePointer?].self).pointee.append(provider)
                    return 1
                },
                list
            )
        }
        guard result == 1,
            active.map({ String(cString: OSSL_PROVIDER_get0_name($0)) }) == ["default"],
            EVP_default_properties_is_fips_enabled(nil) == 0,
            let generator = RAND_get0_primary(nil),
            EVP_RAND_is_a(EVP_RAND_CTX_get0_rand(generator), "CTR-DRBG") == 1
        else { return nil }
        return active[0]
    }()

    private nonisolated(unsafe) static let shortLists = [
        OSSL_OP_CIPHER: Self.algorithms(for: OSSL_OP_CIPHER) { name, _ in
            Self.ciphers.contains(name)
        },
        OSSL_OP_DECODER: Self.algorithms(for: OSSL_OP_DECODER) { name, properties in
            Self.keyTypes.contains(name) && properties.contains("structure=SubjectPublicKeyInfo")
        },
    ]

    /// The default provider's algorithms that are wanted, judged by their first name and their properties.
    private static func algorithms(
        for operation: Int32,
        where isWanted: (String, [Substring]) -> Bool
    ) -> UnsafePointer<OSSL_ALGORITHM> {
        var (wanted, isTransient) = ([OSSL_ALGORITHM](), Int32(0))
        var next = OSSL_PROVIDER_query_operation(Self.original, operation, &isTransient)
        while let entry = next?.pointee, let names = entry.algorithm_names {
            let name = String(String(cString: names).prefix { $0 != ":" })
            let properties = String(cString: entry.property_definition).split(separator: ",")
            if isWanted(name, properties) { wanted.append(entry) }
            next = next?.successor()
        }
        return Self.permanent(wanted + [OSSL_ALGORITHM()])
    }

    // What OpenSSL calls; see provider-base(7).

    private typealias Start =
        @convention(c) (
            OpaquePointer?, UnsafePointer<OSSL_DISPATCH>?,
            UnsafeMutablePointer<UnsafePointer<OSSL_DISPATCH>?>?,
            UnsafeMutablePointer<UnsafeMutableRawPointer?>?
        ) -> Int32
    private typealias Query =
        @convention(c) (UnsafeMutableRawPointer?, Int32, UnsafeMutablePointer<Int32>?) ->
        UnsafePointer<OSSL_ALGORITHM>?
    private typealias Report =
        @convention(c) (UnsafePointer<OSSL_PARAM>?, UnsafeMutableRawPointer?) -> Int32
    private typealias Describe =
        @convention(c) (
            UnsafeMutableRawPointer?, UnsafePointer<CChar>?, Report?, UnsafeMutableRawPointer?
        ) -> Int32

    private nonisolated(unsafe) static let functions: UnsafePointer<OSSL_DISPATCH> = {
        let query: Query = { _, operation, isTransient in
            let all = OSSL_PROVIDER_query_operation(
                HandshakeProvider.original,
                operation,
                isTransient
            )
            return HandshakeProvider.shortLists[operation] ?? all
        }
        // The groups for key exchange are a capability.
        let describe: Describe = { _, capability, report, argument in
            OSSL_PROVIDER_get_capabilities(HandshakeProvider.original, capability, report, argument)
        }
        let untyped = (@convention(c) () -> Void).self
        return Self.permanent([
            OSSL_DISPATCH(
                function_id: OSSL_FUNC_PROVIDER_QUERY_OPERATION,
                function: unsafeBitCast(query, to: untyped)
            ),
            OSSL_DISPATCH(
                function_id: OSSL_FUNC_PROVIDER_GET_CAPABILITIES,
                function: unsafeBitCast(describe, to: untyped)
            ),
            OSSL_DISPATCH(),
        ])
    }()

    /// A copy that is never freed.
    private static func permanent<Entry>(_ entries: [Entry]) -> UnsafePointer<Entry> {
        let copy = UnsafeMutablePointer<Entry>.allocate(capacity: entries.count)
        copy.initialize(from: entries, count: entries.count)
        return UnsafePointer(copy)
    }
}

import COpenSSL
import NIOCore

/// OpenSSL's side of one connection: from bytes to bytes, without a socket.
final class TLSSession {
    /// What came and is not yet deciphered.
    var inbound = ByteBuffer()
    /// What is enciphered and has to leave.
    var outbound = ByteBuffer()
    /// The other end's certificate, once it has passed every rule.
    private(set) var verified: Certificate?
    /// Whether the other end has said that nothing more comes.
    private(set) var isEnded = false

    /// The host that is dialled; nil for a server.
    let server: String?
    let identity: Identity?
    private(set) var rejection: Rejection?
    private let pointer: OpaquePointer
    private let rules: CertificateRules?
    /// The application protocols, the preferred first, each behind its length.
    private let protocols: [UInt8]

    init(_ context: TLSContext, server: String?, protocols: [String]) throws(TLSError) {
        guard let pointer = SSL_new(context.library.pointer), let wire = BIO_new(Self.wire) else {
            throw TLSError("cannot start a TLS session: \(LibraryFailure.take().words)")
        }
        (self.pointer, self.server) = (pointer, server)
        self.identity = context.currentIdentity(isDialling: server != nil)
        self.rules = context.currentRules(isDialling: server != nil)
        self.protocols = protocols.flatMap { [UInt8($0.utf8.count)] + $0.utf8 }
        let own = Unmanaged.passUnretained(self).toOpaque()
        BIO_set_data(wire, own)
        BIO_set_init(wire, 1)
        SSL_set_bio(pointer, wire, wire)
        SSL_set_ex_data(pointer, 0, own)
        guard self.identity?.give(to: pointer) ?? true else {
            throw TLSError("cannot start a TLS session: \(LibraryFailure.take().words)")
        }
        let demand = SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT
        SSL_set_verify(pointer, self.rules == nil ? SSL_VERIFY_NONE : demand, nil)
        if let server { self.prepareDialling(server) } else { self.prepareServing() }
    }

    deinit { SSL_free(self.pointer) }

    private func prepareDialling(_ server: String) {
        SSL_set_connect_state(self.pointer)
        SSL_set_alpn_protos(self.pointer, self.protocols, UInt32(self.protocols.count))
        // RFC 6066 §3 has names there, never addresses.
        guard IPAddress(text: server) == nil else { return }
        var name = Array(
            String(server.hasSuffix(".") ? server.dropLast() : server[...]).utf8CString
        )
        SSL_ctrl(self.pointer, SSL_CTRL_SET_TLSEXT_HOSTNAME, Int(TLSEXT_NAMETYPE_host_name), &name)
    }

    private func prepareServing() {
        SSL_set_accept_state(self.pointer)
        // Clients with several certificates choose by these; a whole bundle would not fit the message.
        guard let known = self.rules?.authorities, self.rules?.settings.authorities != nil,
            known.pool.certificates.count <= 32
        else { return }
        for authority in known.pool.certificates {
            SSL_add_client_CA(self.pointer, authority.library.pointer)
        }
    }

    /// Goes on with the handshake; whether it is complete.
    func shakeHands() throws(TLSError) -> Bool {
        ERR_clear_error()
        let result = SSL_do_handshake(self.pointer)
        guard result != 1 else { return true }
        guard SSL_get_error(self.pointer, result) == SSL_ERROR_WANT_READ else {
            throw self.explain(.take())
        }
        return false
    }

    /// Deciphers every whole record; what came before a broken one is in `plain` all the same.
    func read(into plain: inout ByteBuffer) throws(TLSError) {
        ERR_clear_error()
        while !self.isEnded {
            let expected = self.inbound.readableBytes + Int(SSL_pending(self.pointer))
            guard expected > 0 else { return }
            var result: Int32 = 0
            plain.writeWithUnsafeMutableBytes(minimumWritableBytes: expected) { room in
                result = SSL_read(self.pointer, room.baseAddress, Int32(clamping: room.count))
                return Int(max(0, result))
            }
            guard result <= 0 else { continue }
            switch SSL_get_error(self.pointer, result) {
            case SSL_ERROR_WANT_READ: return
            case SSL_ERROR_ZERO_RETURN: self.isEnded = true
            default: throw self.explain(.take())
            }
        }
    }

    func write(_ plain: ByteBuffer) throws(TLSError) {
        let count = plain.readableBytes
        guard count > 0 else { return }
        // A record of 16 KiB grows by less than 128 bytes.
        self.outbound.reserveCapacity(minimumWritableBytes: count + count / 128 + 128)
        var written = 0
        let result = plain.withUnsafeReadableBytes {
            SSL_write_ex(self.pointer, $0.baseAddress, count, &written)
        }
        guard result == 1, written == count else { throw self.explain(.take()) }
    }

    /// Says that nothing more comes from this end.
    func end() {
        SSL_shutdown(self.pointer)
        ERR_clear_error()
    }

    // What OpenSSL calls.

    static func installCallbacks(in context: OpaquePointer) {
        SSL_CTX_set_cert_verify_callback(
            context,
            { search, _ in
                let owner = X509_STORE_CTX_get_ex_data(search, SSL_get_ex_data_X509_STORE_CTX_idx())
                return TLSSession.at(SSL_get_ex_data(OpaquePointer(owner), 0)).judge(search) ? 1 : 0
            },
            nil
        )
        SSL_CTX_set_alpn_select_cb(
            context,
            { session, chosen, length, offered, count, _ in
                let own = TLSSession.at(SSL_get_ex_data(session, 0)).protocols
                let offers = UnsafeBufferPointer(start: offered, count: Int(count))
                guard let offered, let place = TLSSession.choice(own, offers) else {
                    // As in Go, a client of another protocol is refused (RFC 7301 §3.2).
                    let isHTTP = TLSSession.choice(TLSSession.httpVersions, offers) != nil
                    return isHTTP ? SSL_TLSEXT_ERR_NOACK : SSL_TLSEXT_ERR_ALERT_FATAL
                }
                chosen?.pointee = offered + place + 1
                length?.pointee = offers[place]
                return SSL_TLSEXT_ERR_OK
            },
            nil
        )
    }

    private static let httpVersions = Array("\u{2}h2\u{8}http/1.1\u{8}http/1.0".utf8)

    /// Where in the offers the first of this end's protocols stands.
    private static func choice(_ own: [UInt8], _ offers: UnsafeBufferPointer<UInt8>) -> Int? {
        func entries(_ list: [UInt8]) -> [ArraySlice<UInt8>] {
            var (rest, found) = (list[...], [ArraySlice<UInt8>]())
            while let length = rest.first {
                found.append(rest.prefix(Int(length) + 1))
                rest = rest.dropFirst(Int(length) + 1)
            }
            return found
        }
        let offered = entries(Array(offers))
        return entries(own).compactMap { wanted in offered.first { $0 == wanted }?.startIndex }
            .first
    }

    private func judge(_ search: OpaquePointer?) -> Bool {
        // In a handshake this stack begins with the other end's own certificate.
        let stack = X509_STORE_CTX_get0_untrusted(search)
        let received = (0..<max(0, OPENSSL_sk_num(stack))).map {
            LibraryCertificate(received: OpaquePointer(OPENSSL_sk_value(stack, $0)))
        }
        guard let rules = self.rules else { return true }
        guard let leaf = received.first, leaf.pointer == X509_STORE_CTX_get0_cert(search) else {
            return false
        }
        do {
            var work = VerificationWork()
            self.verified = try rules.check(received, server: self.server, work: &work)
            return true
        } catch {
            self.rejection = error
            X509_STORE_CTX_set_error(search, error.code)
            return false
        }
    }

    private static func at(_ address: UnsafeMutableRawPointer?) -> TLSSession {
        guard let address else {
            preconditionFailure("OpenSSL calls for a session that is not ours")
        }
        return Unmanaged.fromOpaque(address).takeUnretainedValue()
    }

    /// Has OpenSSL read `inbound` and write `outbound`, with no buffer between.
    private nonisolated(unsafe) static let wire: OpaquePointer? = {
        let method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "tern")
        BIO_meth_set_write(method) { wire, bytes, count in
            let bytes = UnsafeRawBufferPointer(start: bytes, count: Int(count))
            TLSSession.at(BIO_get_data(wire)).outbound.writeBytes(bytes)
            return count
        }
        BIO_meth_set_read(method) { wire, room, count in
            let taken = TLSSession.at(BIO_get_data(wire)).inbound.readWithUnsafeReadableBytes {
                let bytes = UnsafeRawBufferPointer(rebasing: $0.prefix(Int(count)))
                UnsafeMutableRawBufferPointer(start: room, count: bytes.count).copyMemory(
                    from: bytes
                )
                return bytes.count
            }
            BIO_clear_flags(wire, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY)
            guard taken == 0 else { return Int32(taken) }
            BIO_set_flags(wire, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY)
            return -1
        }
        BIO_meth_set_ctrl(method) { _, command, _, _ in command == BIO_CTRL_FLUSH ? 1 : 0 }
        return method
    }()
}

import COpenSSL
import Glibc

/// An X.509 certificate; nothing changes it, so threads may share it.
final class Certificate: @unchecked Sendable {
    let pointer: OpaquePointer

    init(owning pointer: OpaquePointer) {
        self.pointer = pointer
    }

    convenience init(sharing pointer: OpaquePointer) {
        X509_up_ref(pointer)
        self.init(owning: pointer)
    }

    deinit { X509_free(self.pointer) }

    static func all(inStack stack: OpaquePointer?) -> [Certificate] {
        (0..<max(0, OPENSSL_sk_num(stack))).map {
            Certificate(sharing: OpaquePointer(OPENSSL_sk_value(stack, $0)))
        }
    }

    /// Empty when it has none; the last of several, as Go has it.
    var commonName: String { Self.commonName(X509_get_subject_name(self.pointer)) }

    var issuer: String { Self.quoted(Self.commonName(X509_get_issuer_name(self.pointer))) }

    /// How a sentence names it.
    var title: String { "\(Self.quoted(self.commonName)) (serial \(self.serial))" }

    private var serial: String {
        let digits = Self.bytes(X509_get0_serialNumber(self.pointer)).prefix(20)
        return digits.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }

    var end: String { Self.text(X509_get0_notAfter(self.pointer)) }

    /// The rule of time that it breaks by this machine's clock.
    var untimeliness: String? {
        let (start, end) = (X509_get0_notBefore(self.pointer), X509_get0_notAfter(self.pointer))
        if X509_cmp_current_time(end) < 0 { return "expired at \(Self.text(end))" }
        guard X509_cmp_current_time(start) > 0 else { return nil }
        return """
            is not yet valid: its validity starts at \(Self.text(start)), which is in the \
            future by the local clock
            """
    }

    /// The rule that it breaks by standing for a client, or for a server.
    func misuse(asClient isClient: Bool) -> String? {
        let wanted = UInt32((isClient ? XKU_SSL_CLIENT : XKU_SSL_SERVER) | XKU_ANYEKU)
        guard X509_get_extended_key_usage(self.pointer) & wanted == 0 else { return nil }
        return "has the wrong usage: it lacks \(isClient ? "clientAuth" : "serverAuth")"
    }

    /// Whether its alternative names cover a host's name or address; the common name does not count.
    func isValid(for host: String) -> Bool {
        defer { ERR_clear_error() }
        let address = X509_check_ip_asc(self.pointer, String(host.prefix { $0 != "%" }), 0)
        guard address == -2 else { return address == 1 }
        // To OpenSSL a leading dot stands for any name below.
        guard !host.isEmpty, !host.hasPrefix(".") else { return false }
        let name = host.hasSuffix(".") ? String(host.dropLast()) : host
        let flags = X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS
        return X509_check_host(self.pointer, name, name.utf8.count, UInt32(flags), nil) == 1
    }

    /// Its subject's alternative names.
    var hosts: (names: [String], addresses: [String]) {
        let list = OpaquePointer(X509_get_ext_d2i(self.pointer, NID_subject_alt_name, nil, nil))
        defer { GENERAL_NAMES_free(list) }
        var hosts: (names: [String], addresses: [String]) = ([], [])
        for place in 0..<max(0, OPENSSL_sk_num(list)) {
            var kind: Int32 = 0
            let name = OPENSSL_sk_value(list, place).assumingMemoryBound(to: GENERAL_NAME.self)
            let value = GENERAL_NAME_get0_value(name, &kind)
            guard kind == GEN_DNS || kind == GEN_IPADD else { continue }
            let bytes = Self.bytes(value?.assumingMemoryBound(to: ASN1_STRING.self))
            if kind == GEN_DNS {
                hosts.names.append(String(decoding: bytes, as: UTF8.self))
            } else {
                hosts.addresses.append(Self.address(bytes))
            }
        }
        return hosts
    }

    /// The rule that it breaks by standing for none of these hosts.
    func mismatch(_ wanted: String) -> String {
        let all = self.hosts.names + self.hosts.addresses
        guard !all.isEmpty else { return "is missing a SAN for \(wanted): it has no SANs" }
        let listed = all.prefix(8).map(Self.quoted).joined(separator: ", ")
        return "has a name mismatch: it is for \(listed)\(all.count > 8 ? " and more" : ""),"
            + " not for \(wanted)"
    }

    /// A stranger's words, fit for one line of a log.
    static func quoted(_ text: String) -> String {
        String(String.UnicodeScalarView(text.unicodeScalars.prefix(128))).debugDescription
    }

    private static func commonName(_ name: OpaquePointer?) -> String {
        var last: Int32 = -1
        while case let next = X509_NAME_get_index_by_NID(name, NID_commonName, last), next >= 0 {
            last = next
        }
        guard last >= 0 else { return "" }
        var text: UnsafeMutablePointer<UInt8>?
        let data = X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, last))
        let count = ASN1_STRING_to_UTF8(&text, data)
        defer { CRYPTO_free(text, nil, 0) }
        let bytes = UnsafeBufferPointer(start: text, count: Int(max(0, count)))
        return String(decoding: bytes, as: UTF8.self)
    }

    private static func bytes(_ string: UnsafePointer<ASN1_STRING>?) -> [UInt8] {
        guard let string else { return [] }
        let count = Int(ASN1_STRING_length(string))
        return Array(UnsafeBufferPointer(start: ASN1_STRING_get0_data(string), count: count))
    }

    private static func address(_ bytes: [UInt8]) -> String {
        guard bytes.count == 4 || bytes.count == 16 else { return "?" }
        var text = [CChar](repeating: 0, count: 64)
        inet_ntop(bytes.count == 4 ? AF_INET : AF_INET6, bytes, &text, 64)
        return String(terminated: text)
    }

    private static func text(_ time: UnsafePointer<ASN1_TIME>?) -> String {
        var parts = tm()
        guard ASN1_TIME_to_tm(time, &parts) == 1 else { return "an unreadable time" }
        var text = [CChar](repeating: 0, count: 64)
        strftime(&text, 64, "%Y-%m-%dT%H:%M:%SZ", &parts)
        return String(terminated: text)
    }
}

extension String {
    init(terminated text: [CChar]) {
        self.init(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}

import Glibc

/// Checks of a single certificate. Each returns the end of a sentence about it, or nil if it passes.
extension Certificate {
    /// Checks the validity period against the local clock.
    var untimeliness: String? {
        let now = time(nil)
        // The last second has passed as soon as it has begun: Go compares nanoseconds.
        if now >= self.validity.end { return "expired at \(self.end)" }
        guard now < self.validity.start else { return nil }
        return """
            is not yet valid: its validity starts at \(Self.text(self.validity.start)), which is in \
            the future by the local clock
            """
    }

    /// Checks that the extended key usage allows a client, or a server.
    func misuse(asClient isClient: Bool) -> String? {
        let wanted: DER.Bytes = [0x2B, 6, 1, 5, 5, 7, 3, isClient ? 2 : 1]
        let anyUsage: DER.Bytes = [0x55, 0x1D, 0x25, 0]
        let usages = self.extensions.extendedKeyUsages
        if usages.isEmpty || usages.contains(wanted) || usages.contains(anyUsage) { return nil }
        return "has the wrong usage: it lacks \(isClient ? "clientAuth" : "serverAuth")"
    }

    /// Checks that it may sign certificates.
    ///
    /// A root from before version 3 needs no extension for that.
    func missingAuthority(asRoot isRoot: Bool) -> String? {
        guard self.extensions.basicConstraints?.isCA ?? (isRoot && self.version < 3) else {
            return "is not valid as a CA: it lacks the basic constraint CA:TRUE"
        }
        return self.extensions.allowsCertificateSigning
            ? nil : "is not valid as a CA: its key usage lacks keyCertSign"
    }

    /// Says that it is valid for none of the wanted hosts.
    func mismatch(_ wanted: String) -> String {
        let all = self.hosts.names + self.hosts.addresses
        guard !all.isEmpty else { return "is missing a SAN for \(wanted): it has no SANs" }
        let listed = all.prefix(8).map(Self.quoted).joined(separator: ", ")
        return "has a name mismatch: it is for \(listed)\(all.count > 8 ? " and more" : ""),"
            + " not for \(wanted)"
    }

    /// Its name in a message.
    var title: String {
        let digits = self.serialMagnitude.prefix(20)
        let serial = digits.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        return "\(Self.quoted(self.subject.commonName)) (serial \(serial.isEmpty ? "00" : serial))"
    }

    var issuerTitle: String { Self.quoted(self.issuer.commonName) }

    var end: String { Self.text(self.validity.end) }

    /// Makes untrusted text fit for one line of a log.
    static func quoted(_ text: String) -> String {
        String(String.UnicodeScalarView(text.unicodeScalars.prefix(128))).debugDescription
    }

    private static func text(_ seconds: Int) -> String {
        var (seconds, parts) = (seconds, tm())
        gmtime_r(&seconds, &parts)
        var text = [CChar](repeating: 0, count: 64)
        strftime(&text, 64, "%Y-%m-%dT%H:%M:%SZ", &parts)
        return String(terminated: text)
    }
}

import COpenSSL

extension TLSSession {
    private var own: String { self.server == nil ? "server" : "client" }
    var other: String { self.server == nil ? "client" : "server" }

    /// Which end, which certificate and which rule, as far as this end can know.
    func explain(_ failure: LibraryFailure) -> TLSError {
        if let found = self.rejection {
            return TLSError("the \(self.other)'s \(found.words)", etcdText: found.etcdText)
        }
        if let alert = failure.alert {
            let text = alert == SSL_AD_BAD_CERTIFICATE ? "remote error: tls: bad certificate" : nil
            return TLSError(self.explain(alert: alert, failure.words), etcdText: text)
        }
        let words =
            switch failure.reason {
            case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE: "sent no certificate, but one is required"
            case SSL_R_HTTP_REQUEST, SSL_R_HTTPS_PROXY_REQUEST, SSL_R_WRONG_VERSION_NUMBER:
                "does not use TLS: one side uses http and the other https"
            case SSL_R_UNSUPPORTED_PROTOCOL, SSL_R_VERSION_TOO_LOW:
                "supports none of the allowed TLS versions"
            case SSL_R_NO_SHARED_CIPHER: "supports none of the allowed cipher suites"
            case SSL_R_NO_APPLICATION_PROTOCOL: "offers no version of HTTP by ALPN"
            default: "violated the TLS protocol: \(failure.words)"
            }
        return TLSError("the \(self.other) \(words)")
    }

    /// An alert says little; what is wrong with this end's certificate can often be seen here.
    private func explain(alert: Int32, _ words: String) -> String {
        let certificate = self.identity?.certificate
        let rule: String?
        switch alert {
        case SSL_AD_PROTOCOL_VERSION:
            return "the \(self.other) accepts none of the offered TLS versions"
        case SSL_AD_HANDSHAKE_FAILURE:
            return "the \(self.other) refused the handshake: no cipher suite is shared"
                + (certificate == nil ? ", or it requires a certificate and none was sent" : "")
        case SSL_AD_UNKNOWN_CA:
            rule = certificate.map {
                "is from the wrong CA: \($0.issuerTitle) is not trusted there"
            }
        case SSL_AD_CERTIFICATE_REVOKED: rule = "is revoked"
        case SSL_AD_CERTIFICATE_EXPIRED:
            rule = certificate?.untimeliness ?? "has expired by the remote clock, or its CA has"
        case SSL_AD_BAD_CERTIFICATE, SSL_AD_UNSUPPORTED_CERTIFICATE, SSL_AD_CERTIFICATE_UNKNOWN,
            SSL_AD_CERTIFICATE_REQUIRED:
            rule = certificate?.untimeliness ?? certificate?.misuse(asClient: self.server != nil)
        default: return "the \(self.other) aborted the TLS connection: \(words)"
        }
        guard let certificate else { return "the server requires a certificate, and none was sent" }
        return
            "the \(self.other) refused the \(self.own)'s certificate \(certificate.title), which "
            + (rule ?? "may have a name or a CA that is not allowed; see the remote log")
    }
}

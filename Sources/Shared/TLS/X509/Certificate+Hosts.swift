extension Certificate {
    /// Its SANs that name hosts.
    var hosts: (names: [String], addresses: [String]) {
        (self.alternativeNames(.dns).map(\.text), self.alternativeNames(.address).map(\.text))
    }

    /// Whether its SANs cover a host's name or address, as in Go's `VerifyHostname`.
    ///
    /// The common name does not count.
    func isValid(for host: String) -> Bool {
        let isBracketed = host.hasPrefix("[") && host.hasSuffix("]")
        if let address = IPAddress(text: isBracketed ? String(host.dropFirst().dropLast()) : host) {
            return self.alternativeNames(.address).contains { IPAddress($0.value) == address }
        }
        let name = host.utf8.map(\.asciiLowercased)[...]
        let relative = name.dropLast(name.last == Self.dot ? 1 : 0)
        guard !relative.isEmpty else { return false }
        let labels = relative.split(separator: Self.dot, omittingEmptySubsequences: false)
        let isHostName = labels.allSatisfy(Self.isLabel)
        return self.alternativeNames(.dns).contains { pattern in
            let pattern = pattern.value.map(\.asciiLowercased)[...]
            // A name that is no host name matches only itself.
            if pattern == name { return true }
            guard isHostName else { return false }
            let parent = relative.dropFirst(labels[0].count)
            return pattern == relative
                || pattern.starts(with: "*.".utf8) && pattern.dropFirst() == parent
        }
    }

    private static let dot = UInt8(ascii: ".")

    private static func isLabel(_ label: DER.Bytes) -> Bool {
        !label.isEmpty && label.first != UInt8(ascii: "-")
            && label.allSatisfy { $0.isAlphanumeric(or: "-_") }
    }

    private func alternativeNames(_ kind: GeneralName.Kind) -> [GeneralName] {
        self.extensions.alternativeNames.filter { $0.kind == kind }
    }
}

import Basics
import DataDirectories
import Platform
import StoreBasics
import StorePlatform

/// The initial cluster as the SRV records of a domain have it: a member for each.
///
/// Ids come from URLs, so these are written as etcd writes them. Records have no names: this member is
/// the one whose target has the address of its peer URL, and the others are numbered until they tell theirs.
struct RecordDiscovery {
    let configuration: ServerConfiguration
    let logger: Logger

    func cluster(domain: String, suffix: String) throws(ProgramError) -> InitialCluster {
        let secure = "_etcd-server-ssl\(suffix)._tcp.\(domain)"
        let plain = "_etcd-server\(suffix)._tcp.\(domain)"
        let secured = (try? ServiceRecords.urls(of: secure, as: .https)) ?? []
        let urls =
            secured.isEmpty ? try Self.lookUp(plain) : secured + ((try? Self.lookUp(plain)) ?? [])
        let service = secured.isEmpty ? plain : "\(secure) with \(plain)"
        let name = self.configuration.name
        let advertised = self.configuration.advertisePeerURLs
        let addresses = advertised.map(Self.address)
        var own: [MemberURL] = []
        var others: [MemberURL] = []
        for url in Set(urls).sorted(by: { $0.text < $1.text }) {
            guard let address = Self.address(url) else {
                self.logger.warn(
                    "ignoring an SRV record whose target has no address",
                    .text("url", url.text)
                )
                continue
            }
            if addresses.contains(address) { own.append(url) } else { others.append(url) }
        }
        guard own.count == advertised.count, Set(own.map(Self.address)) == Set(addresses) else {
            let found = (own + others).map(\.text).joined(separator: ",")
            throw ProgramError(
                "cannot find local etcd member \(GoValue.quoted(name)) in SRV records: \(service)"
                    + " has [\(found)], and each of --initial-advertise-peer-urls="
                    + "\(advertised.map(\.text).joined(separator: ",")) must have the address of one"
            )
        }
        for url in own
        where !advertised.contains(where: {
            $0.scheme == url.scheme && Self.address($0) == Self.address(url)
        }) {
            throw ProgramError(
                "bootstrap at \(url) from DNS has scheme mismatch with --initial-advertise-peer-urls"
            )
        }
        let numbers = (0...others.count).map { String($0) }.filter { $0 != name }
        return InitialCluster(
            zip(numbers, others).map { .init(name: $0, peerURLs: [$1]) }
                + [.init(name: name, peerURLs: own)]
        )
    }

    private static func address(_ url: MemberURL) -> IPSocketAddress? {
        url.isUnix ? nil : IPSocketAddress(resolving: url.host, port: url.port)
    }

    private static func lookUp(_ name: String) throws(ProgramError) -> [MemberURL] {
        do {
            return try ServiceRecords.urls(of: name, as: .http)
        } catch {
            throw ProgramError("error \(error)")
        }
    }
}

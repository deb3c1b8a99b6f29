package import Basics
import CResolver
package import Platform

/// The SRV records of DNS.
package enum ServiceRecords {
    /// Target and port of each record of a name, with the scheme that the name stands for.
    package static func urls(
        of name: String,
        as scheme: MemberURL.Scheme
    ) throws(PlatformError) -> [MemberURL] {
        var urls: [MemberURL] = []
        let failure = withUnsafeMutablePointer(to: &urls) { urls in
            tern_find_services(
                name,
                { context, target, port in
                    guard let context, let target else { return }
                    let url = MemberURL(.http, String(cString: target), Int(port))
                    context.assumingMemoryBound(to: [MemberURL].self).pointee.append(url)
                },
                urls
            )
        }
        guard let failure else { return urls.map { MemberURL(scheme, $0.host, $0.port) } }
        throw PlatformError("querying DNS SRV records for", name, reason: String(cString: failure))
    }
}

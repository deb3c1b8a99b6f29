package import Basics
import Platform

extension MemberURL {
    /// Reads one URL of a flag; throws etcd's sentence about what is wrong with it.
    private init(flag text: String) throws(MemberURLError) {
        do throws(ParseError) {
            try self.init(parsing: text)
            guard !self.isUnix else { return }
            guard !self.text.contains(":+") else { throw .port }
            guard self.path.isEmpty else { throw .more }
        } catch {
            let sentence =
                switch error {
                case .scheme: "URL scheme must be http, https, unix, or unixs"
                case .more: "URL must not contain a path"
                case .socketFile: error.description
                default: #"URL address does not have the form "host:port""#
                }
            throw MemberURLError("\(sentence): \(text.trimmed)")
        }
    }

    /// Reads URLs separated by commas, without repetitions, sorted as etcd sorts them.
    package static func list(_ text: String) -> Result<[MemberURL], MemberURLError> {
        guard !text.isEmpty else { return .failure(MemberURLError("no valid URLs given")) }
        do throws(MemberURLError) {
            var urls: [MemberURL] = []
            for part in text.split(separator: ",", omittingEmptySubsequences: false) {
                let url = try MemberURL(flag: String(part))
                if !urls.contains(url) { urls.append(url) }
            }
            return .success(urls.sorted { $0.text < $1.text })
        } catch {
            return .failure(error)
        }
    }

    /// The URL with its host's address for its name, for comparing; as written if it has none.
    package var resolved: String {
        guard !self.isUnix, let end = IPSocketAddress(resolving: self.host, port: self.port) else {
            return self.text
        }
        return "\(self.scheme.rawValue)://\(end)"
    }
}

package struct MemberURLError: Error, Equatable, CustomStringConvertible {
    /// etcd's sentence.
    package let description: String

    init(_ description: String) {
        self.description = description
    }
}

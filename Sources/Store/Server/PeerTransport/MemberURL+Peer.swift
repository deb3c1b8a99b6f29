package import Basics
package import HTTP

extension MemberURL {
    /// Reads where a member listens for its peers, such as `http://10.0.0.1:2380`.
    package init(peer text: String) throws(HTTPError) {
        do throws(ParseError) {
            try self.init(parsing: text)
            guard self.isBare, !self.host.contains("@") else { throw .more }
        } catch {
            throw HTTPError(operation: "reading the peer URL \"\(text)\"", cause: error)
        }
    }
}

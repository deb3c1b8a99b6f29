package import Basics
import HTTP
package import NIOCore
import NIOHTTP1
package import Raft

extension PeerOptions {
    /// Posts a message without the transport, from any loop; a failure is not reported.
    package func post(_ message: Message, to urls: [MemberURL], on loop: any EventLoop) {
        _ = HTTPClient.first(of: urls, on: loop) { url in
            HTTPClient.post(
                url,
                path: "/raft",
                body: message.encode(),
                headers: PeerHeaders.request(to: url, self).filter { $0.name != "Host" },
                tls: self.tls,
                timeout: self.setupTimeout,
                on: loop
            )
        }
    }
}

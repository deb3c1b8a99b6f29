import Basics
import DataDirectories
import EtcdAPI
import HTTP
import NIOHTTP1
import ReplicaCore
import V2

/// `/v2/members` and `/v2/machines`.
extension V2Exchange {
    func serveMachines() {
        guard self.allows(.GET, .HEAD) else { return }
        self.admit(.status) {
            let text = self.member.core.members.flatMap(\.clientURLs).sorted().joined(
                separator: ", "
            )
            let type = "text/plain; charset=utf-8"
            self.send(HTTPResponse(status: 200, contentType: type, body: Array(text.utf8)))
        }
    }

    /// - Parameter name: What the path has behind `/v2/members/`.
    func serveMembers(_ name: String) {
        guard self.allows(.GET, .POST, .DELETE, .PUT) else { return }
        self.admit(self.method == .GET ? .status : .membership) {
            self.introduce()
            do throws(V2Refusal) {
                switch self.method {
                case .GET: try self.describeMembers(name)
                case .POST: try self.addMember()
                case _ where name.isEmpty: self.send(.text(405, "Method Not Allowed"))
                default: try self.changeMember(name)
                }
            } catch {
                self.send(error)
            }
        }
    }

    private func describeMembers(_ name: String) throws(V2Refusal) {
        let core = self.member.core
        switch name {
        case "":
            self.send {
                $0.object {
                    $0.name("members")
                    $0.array { for member in core.members { member.writeV2(to: &$0) } }
                }
            }
        case "leader":
            guard let leader = core.members.first(where: { $0.id == core.leader }) else {
                throw V2Refusal(503, "During election")
            }
            self.send(leader.writeV2)
        default: throw V2Refusal(404, "Not found")
        }
    }

    private func addMember() throws(V2Refusal) {
        let urls = try self.peerURLs()
        let id = Identity.addedMember(urls)
        self.change(id, .memberAdd(MemberAddRequest(peerURLs: urls), id: id)) {
            self.send(status: 201, ClusterMember(id: id, peerURLs: urls).writeV2)
        }
    }

    private func changeMember(_ name: String) throws(V2Refusal) {
        guard name.allSatisfy(\.isHexDigit), let id = UInt64(name, radix: 16) else {
            throw V2Refusal(404, "No such member: \(name)")
        }
        let request: ReplicaRequest =
            self.method == .DELETE
            ? .memberRemove(MemberRemoveRequest(id: id))
            : .memberUpdate(MemberUpdateRequest(id: id, peerURLs: try self.peerURLs()))
        self.change(id, request) { self.send(.empty(204)) }
    }

    private func change(_ id: UInt64, _ request: ReplicaRequest, _ done: @escaping () -> Void) {
        self.ask(.v2Membership(request)) { result in
            guard case .failure(let error) = result else { return done() }
            let name = String(id, radix: 16)
            switch error {
            case .peerURLExist: self.send(V2Refusal(409, "membership: peerURL exists"))
            case .memberExist: self.send(V2Refusal(409, "membership: ID exists"))
            case .memberNotFound where self.member.core.cluster.isRemoved(id):
                self.send(V2Refusal(410, "Member permanently removed: \(name)"))
            case .memberNotFound: self.send(V2Refusal(404, "No such member: \(name)"))
            case .memberBadURLs: self.send(V2Refusal(400, error.message))
            default: self.send(V2Refusal(error))
            }
        }
    }

    private func peerURLs() throws(V2Refusal) -> [String] {
        guard self.mediaType == "application/json" else {
            throw V2Refusal(415, "Bad Content-Type \(self.mediaType), accept application/json")
        }
        var (urls, reader) = ([String](), JSONReader(self.body))
        do throws(JSONError) {
            try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
                guard name.lowercased() == "peerurls" else { return try reader.skip() }
                urls = try reader.strings()
            }
            try reader.end()
        } catch {
            throw V2Refusal(400, "the body is not a valid JSON member: \(error)")
        }
        // Whether all members read paths is the core's to say.
        do { return try PeerURLs.check(urls, takesPaths: true) } catch {
            throw V2Refusal(400, error.description)
        }
    }
}

extension ClusterMember {
    fileprivate func writeV2(to writer: inout JSONWriter) {
        writer.object {
            $0.member("id", String(self.id, radix: 16))
            $0.member("name", self.name)
            for (name, urls) in [("peerURLs", self.peerURLs), ("clientURLs", self.clientURLs)] {
                $0.name(name)
                $0.array { for url in urls { $0.string(url) } }
            }
        }
    }
}

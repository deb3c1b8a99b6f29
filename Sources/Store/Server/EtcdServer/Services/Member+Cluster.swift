import DataDirectories
import EtcdAPI
import ReplicaCore

extension Member {
    func addMember(_ request: MemberAddRequest, _ call: Call) {
        self.ask(.memberAdd(request, id: Identity.addedMember(request.peerURLs)), for: call)
    }
}

import EtcdAPI

/// What clients ask of every cluster, with users or without.
extension Member {
    func authStatus(_ request: AuthStatusRequest, _ call: Call) {
        // Nothing has been changed yet, which etcd counts as revision 1.
        self.reply(to: call, with: AuthStatusResponse(header: self.header, authRevision: 1))
    }

    func authenticate(_ request: AuthenticateRequest, _ call: Call) {
        self.refuse(call, self.status(.authNotEnabled))
    }
}

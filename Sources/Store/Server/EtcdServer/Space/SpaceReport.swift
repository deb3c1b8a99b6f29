import HTTP

/// A member's answer to a peer that is about to defragment, or to clear NOSPACE.
struct SpaceReport {
    static let path = "/tern/space"
    private static let headers = (
        member: "X-Tern-Member", applied: "X-Tern-Applied-Index", room: "X-Tern-Has-Room",
        busy: "X-Tern-Defragmenting"
    )

    var member: UInt64
    var appliedIndex: UInt64 = 0
    var hasRoom = false
    /// Whether it defragments, or has announced that it will.
    var isBusy: Bool

    var response: HTTPResponse {
        var response = HTTPResponse.text(200, "ok")
        response.headers += [
            (Self.headers.member, "\(self.member)"), (Self.headers.applied, "\(self.appliedIndex)"),
            (Self.headers.room, "\(self.hasRoom)"), (Self.headers.busy, "\(self.isBusy)"),
        ]
        return response
    }
}

extension SpaceReport {
    /// A peer that does not answer has no room, and may be defragmenting.
    ///
    /// etcd and earlier releases do not know the path, and never defragment by themselves.
    init(of member: UInt64, _ response: HTTPResponse?) {
        self.init(member: member, isBusy: response?.status != 404)
        guard let response, response.header(Self.headers.member) == "\(member)" else { return }
        self.appliedIndex = response.header(Self.headers.applied).flatMap { UInt64($0) } ?? 0
        self.hasRoom = response.header(Self.headers.room) == "true"
        self.isBusy = response.header(Self.headers.busy) != "false"
    }
}

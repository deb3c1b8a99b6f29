import HTTP

/// A member's answer to a peer that is about to defragment, or to clear NOSPACE.
struct SpaceReport {
    static let path = "/tern/space"
    private static let roomHeader = "X-Tern-Has-Room"
    private static let busyHeader = "X-Tern-Defragmenting"

    let hasRoom: Bool
    /// Whether it defragments, or has announced that it will.
    let isBusy: Bool

    var response: HTTPResponse {
        var response = HTTPResponse.text(200, "ok")
        response.headers += [
            (Self.roomHeader, "\(self.hasRoom)"), (Self.busyHeader, "\(self.isBusy)"),
        ]
        return response
    }
}

extension SpaceReport {
    /// A peer that does not answer has no room, and may be defragmenting.
    ///
    /// etcd and earlier releases do not know the path, and never defragment by themselves.
    init(_ response: HTTPResponse?) {
        self.hasRoom = response?.header(Self.roomHeader) == "true"
        self.isBusy = response?.status != 404 && response?.header(Self.busyHeader) != "false"
    }
}

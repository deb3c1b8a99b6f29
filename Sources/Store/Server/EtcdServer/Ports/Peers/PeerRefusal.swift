import EtcdAPI
import HTTP
import PeerTransport

/// Errors as members tell them to each other, which is not how clients are told of them.
///
/// etcd's members go by the words where one status stands for several errors, and ask again until
/// their time is over when they find none that they know.
enum PeerRefusal {
    static func ofPromotion(_ error: EtcdError) -> HTTPResponse {
        switch error {
        case .memberNotFound: .text(404, "membership: ID not found")
        case .memberNotLearner: .text(412, Self.notLearner)
        case .learnerNotReady: .text(412, error.message)
        // etcd says "Internal Server Error" here and looks at the status alone.
        default: .json(Array("{\"message\":\"\(error.message)\"}".utf8), status: 500)
        }
    }

    /// What the refusal of a promotion stands for; nil when another attempt may do better.
    static func promotion(_ response: HTTPResponse) -> EtcdError? {
        let text = String(decoding: response.body, as: UTF8.self)
        switch response.status {
        case 404: return .memberNotFound
        // The words of the one error are the beginning of the other's.
        case 412 where text.contains(EtcdError.learnerNotReady.message): return .learnerNotReady
        case 412 where text.contains("can only promote a learner member"): return .memberNotLearner
        case 500:
            let told = [
                EtcdError.memberNotEnoughStarted, .unhealthy, .tooManyRequests, .noSpace,
                .userEmpty, .permissionDenied, .invalidAuthToken,
            ]
            return told.first { text.contains($0.message) }
        default: return nil
        }
    }

    /// Why nothing is done with a lease; `status` is what etcd has for a member that does not lead.
    static func ofLease(_ error: EtcdError, notPrimary status: Int) -> HTTPResponse {
        switch error {
        case .leaseNotFound: Self.leaseNotFound
        case .timeout, .timeoutDueToLeaderFail, .timeoutDueToConnectionLost:
            .text(408, "waiting for node to catch up its applied index has timed out")
        default: .text(status, "not a primary lessor")
        }
    }

    /// Clients are told the same with the server's name in front.
    static func ofHash(_ error: EtcdError) -> HTTPResponse {
        .text(400, error.message.replacing("etcdserver: ", with: ""))
    }

    static let leaseNotFound = HTTPResponse.text(404, "lease not found")
    private static let notLearner = "membership: can only promote a learner member"
}

import Basics
import EtcdAPI
import GRPCTransport
import NIOCore
import PeerTransport
import Platform
import ReplicaCore
import StorePlatform
import V2

/// Answers `Maintenance.Snapshot`: the database and the v2 store in pieces, then their SHA-256.
///
/// A piece is asked for when the client has room for it, so that a slow client costs neither memory nor
/// more than the pages its snapshot keeps.
final class SnapshotStream: StreamHandler {
    private let member: Member
    private let stream: any StreamSink
    private var outlet: SnapshotOutlet?
    private let digest = Digest(.sha256)
    private var version = ""
    private var left = 0
    private var isWaiting = false
    private var isOver = false

    /// How large a piece is: etcd's.
    private static let pieceBytes = 32 * 1024

    init(_ member: Member, _ stream: any StreamSink) {
        self.member = member
        self.stream = stream
    }

    func received(_ message: ByteBuffer) {}

    func requestsEnded() {
        // The share shows a graceful stop that the client reads. It is empty, so it is never ended for room.
        let account = ResponseAccount(.largeRead, of: .init(of: self.stream.context))
        self.stream.hold(self.member.budget.share(0, in: account))
        // What was answered so far must be in the file.
        self.member.ask(.commitBarrier, by: self.member.caller(self.stream.context)) { outcome in
            if case .failed(let error) = outcome {
                self.stream.fail(self.member.status(error))
                return
            }
            self.version = self.member.exportedVersion ?? ""
            let v2 = self.member.core.v2Store
            self.member.export(pieceBytes: Self.pieceBytes, v2: v2) { result in
                switch result {
                case .success(let outlet):
                    self.outlet = outlet
                    self.left = outlet.byteCount ?? 0
                    self.advance()
                case .failure(let error):
                    self.stream.fail(GRPCError(code: .internal, message: "\(error)"))
                }
            }
        }
    }

    private func advance() {
        guard !self.isOver, !self.isWaiting, self.stream.isWritable, let outlet = self.outlet
        else { return }
        self.isWaiting = true
        let bound = NIOLoopBound(self, eventLoop: self.member.loop)
        outlet.next().whenComplete { result in
            let stream = bound.value
            stream.isWaiting = false
            switch result {
            case .success(let piece): stream.send(piece)
            case .failure(let error): stream.fail(error)
            }
        }
    }

    private func fail(_ error: any Error) {
        guard !self.isOver else { return }
        self.isOver = true
        self.stream.fail(GRPCError(code: .unavailable, message: "\(error)"))
    }

    private func send(_ piece: ByteBuffer?) {
        guard !self.isOver else { return }
        var answer = SnapshotResponse(version: self.version)
        guard let piece else {
            answer.blob = self.digest.finish()
            self.isOver = true
            self.stream.send(ByteBuffer(bytes: answer.encode()))
            self.stream.succeed()
            return
        }
        piece.withUnsafeReadableBytes { self.digest.update($0) }
        self.left -= piece.readableBytes
        answer.remainingBytes = UInt64(max(0, self.left))
        answer.blob = Array(piece.readableBytesView)
        self.stream.send(ByteBuffer(bytes: answer.encode()))
        self.advance()
    }

    func becameWritable() {
        self.advance()
    }

    func closed(_ error: GRPCError?) {
        self.isOver = true
        self.outlet = nil
    }
}

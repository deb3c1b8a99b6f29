import Backends
import NIOCore
import PeerTransport

/// A snapshot of the database in one of the formats in which it is sent.
protocol DatabaseExport: Sendable {
    var byteCount: Int? { get }

    func next(_ count: Int) throws(LMDBError) -> [UInt8]?
    func end()
}

extension SnapshotExport: DatabaseExport {
    var byteCount: Int? { self.fileBytes }
}

extension RowStream: DatabaseExport {
    var byteCount: Int? { nil }
}

/// An export that is asked for piece by piece from the loop, and made on another thread.
final class SnapshotOutlet: SnapshotSource {
    private let export: any DatabaseExport
    private let thread: WorkThread
    private let loop: any EventLoop
    private let pieceBytes: Int
    /// The next piece, which is made while the last one is sent.
    private var ahead: EventLoopFuture<ByteBuffer?>?

    var byteCount: Int? { self.export.byteCount }
    /// Called with the length of each piece that is taken.
    var onPiece: (Int) -> Void = { _ in }

    init(
        _ export: any DatabaseExport,
        pieceBytes: Int,
        on thread: WorkThread,
        loop: any EventLoop
    ) {
        self.export = export
        self.pieceBytes = pieceBytes
        self.thread = thread
        self.loop = loop
    }

    func next() -> EventLoopFuture<ByteBuffer?> {
        let piece = self.ahead ?? self.make()
        self.ahead = self.make()
        piece.assumeIsolated().whenSuccess { self.onPiece($0?.readableBytes ?? 0) }
        return piece
    }

    private func make() -> EventLoopFuture<ByteBuffer?> {
        let promise = self.loop.makePromise(of: ByteBuffer?.self)
        let export = self.export
        let count = self.pieceBytes
        self.thread.run {
            promise.completeWith(Result { try export.next(count).map { ByteBuffer(bytes: $0) } })
        }
        return promise.futureResult
    }

    func cancel() { self.export.end() }
}

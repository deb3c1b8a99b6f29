import Backends
import Basics
import DataDirectories
import EtcdAPI
import HTTP
import MVCC
import NIOCore
import PeerTransport
import Platform
import Raft
import ReplicaCore
import Storage
import V2

extension Member {
    /// How much of a database is made or sent at a time, in bytes.
    static let pieceBytes = 256 * 1024
    /// In the answer to a peer's `/version`, names a format besides bbolt in which snapshots are accepted.
    static let snapshotHeader = (name: "X-Tern-Snapshot", value: RowStream.format)

    /// Sends a follower the committed database behind its message.
    func sendSnapshot(_ message: Message) {
        self.counts.snapshots[message.to, default: .init()].sending = (MonotonicClock.now(), 0)
        // Asked each time, because the peer may have been replaced by another program.
        self.get("/version", from: message.to).assumeIsolated().whenComplete { result in
            let format = try? result.get().header(Self.snapshotHeader.name)
            self.sendSnapshot(message, asRows: format == Self.snapshotHeader.value)
        }
    }

    private func sendSnapshot(_ message: Message, asRows: Bool) {
        self.logger.info(
            "sending database snapshot",
            .id("remote-peer-id", message.to),
            .text("format", asRows ? RowStream.format : "bbolt")
        )
        self.export(pieceBytes: Self.pieceBytes, asRows: asRows) { result in
            switch result {
            case .success(let outlet):
                outlet.onPiece = { self.counts.snapshots[message.to]?.sending?.bytes += $0 }
                self.transport?.sendSnapshot(message, body: outlet)
            case .failure(let error):
                self.logger.error("cannot send a snapshot", .text("error", "\(error)"))
                self.snapshotSent(to: message.to, succeeded: false)
            }
        }
    }

    /// What a database file says of its own form; one of 3.5 says nothing.
    var exportedVersion: String? {
        self.core.storageVersion.flatMap { $0.minor > 5 ? $0.description : nil }
    }

    /// Measures the committed database, and the v2 store of a backup; `body` is called on the loop.
    func export(
        pieceBytes: Int,
        asRows: Bool = false,
        v2: V2Store? = nil,
        _ body: @escaping (Result<SnapshotOutlet, any Error>) -> Void
    ) {
        let bound = NIOLoopBound(body, eventLoop: self.loop)
        let database = self.database
        let loop = self.loop
        let version = self.exportedVersion
        // Exports may be long: none waits for another.
        let thread = WorkThread()
        thread.run {
            let result = Result<any DatabaseExport, any Error> {
                let snapshot = try database.snapshot()
                if asRows { return RowStream(snapshot) }
                let export = try SnapshotExport(snapshot, storageVersion: version)
                guard let v2, let section = V2Section(v2) else { return export }
                return BackupExport(export, section)
            }
            loop.execute {
                bound.value(
                    result.map {
                        SnapshotOutlet($0, pieceBytes: pieceBytes, on: thread, loop: loop)
                    }
                )
            }
        }
    }

    func receiveSnapshot(_ message: Message) throws -> any SnapshotSink {
        guard let snapshot = message.snapshot, snapshot.metadata.index > 0 else {
            throw ProgramError("the message contains no snapshot")
        }
        // Its file might be the one that is being made this member's own.
        guard !self.core.isInstallingSnapshot else {
            throw ProgramError("another snapshot is being installed")
        }
        let sender = LogField.id("remote-snapshot-sender-id", message.from)
        self.logger.info("receiving database snapshot", sender)
        let file = StoredFile.receivedDatabase(index: snapshot.metadata.index)
        let database = ReceivedDatabase(
            path: self.directory.path(of: file),
            databasePath: self.directory.databasePath,
            options: self.configuration.databaseOptions
        )
        let program = self.configuration.compatibility.serverVersion
        let began = MonotonicClock.now()
        let inlet = try SnapshotInlet(
            database,
            directory: self.directory.path(of: file.directory),
            on: WorkThread(),
            loop: self.loop,
            checking: { try ReceivedDatabase.check($0, for: snapshot, program: program) },
            built: {
                self.receivedDatabases[file] = $0
                self.logger.warnIfNearQuota(self.configuration, before: $1, after: $0.sizeOnDisk)
                self.counts.snapshots[message.from]?.endReceiving(began: began, succeeded: true)
                self.logger.info(
                    "received and saved database snapshot",
                    sender,
                    .number("bytes", $1),
                    .took(MonotonicClock.now() - began)
                )
            },
            aborted: {
                self.counts.snapshots[message.from]?.endReceiving(began: began, succeeded: false)
            }
        )
        self.counts.snapshots[message.from, default: .init()].receiving += 1
        return inlet
    }

    /// Makes a received database this member's own, which needs room for no more than its name.
    func install(_ file: StoredFile) {
        guard let build = self.receivedDatabases.removeValue(forKey: file) else {
            preconditionFailure("\(file.name) is to be installed, and was not received")
        }
        let database = self.database
        let disk = self.disk
        let logger = self.logger
        self.onDatabaseThread(
            "installing a received snapshot in",
            { () throws(LMDBError) in
                try database.install(build)
                // The name is gone, but the disk still has the file open under it.
                DiskWork.perform([.remove(file)], disk, logger)
            }
        ) {
            self.installed()
        }
    }

    /// Lets go of databases whose files are removed: raft had no use for their snapshots.
    func forgetReceived(_ steps: [DiskStep]) {
        guard !self.receivedDatabases.isEmpty else { return }
        for case .remove(let file) in steps {
            guard let build = self.receivedDatabases.removeValue(forKey: file) else { continue }
            // Giving back the room of a large file takes a while.
            self.fileThread.run { withExtendedLifetime(build) {} }
        }
    }

    private func installed() {
        do {
            self.core.databaseInstalled(try LMDBBackend(self.database))
        } catch {
            self.fail("the installed database cannot be read: \(error)")
            return
        }
        self.noteStoreSize()
        self.scheduleTurn()
    }
}

import CLMDB
import Glibc
import Synchronization

extension LMDBEnvironment {
    /// Writes a batch, with more address space where it is needed.
    ///
    /// Growing before the map is full keeps `MDB_MAP_FULL`, which throws a whole transaction away,
    /// for surprises. A snapshot that is open puts growing off; only a map that is full in fact
    /// makes the commit fail, for later.
    func commit(_ batch: borrowing Batch, path: String) throws(LMDBError) {
        let wanted = self.room.used + 3 * batch.bytes + (8 << 20)
        if wanted > self.room.map / 4 * 3, let bytes = self.next(wanted) {
            _ = try self.grow(to: bytes)
        } else {
            self.waitsToGrow.store(false, ordering: .relaxed)
        }
        while true {
            let code = self.write(batch)
            if code == 0 { return self.letGoOfGrowth() }
            try self.openAgainIfBroken(path)
            guard code == MDB_MAP_FULL else { throw self.failure(code, batch.bytes, path) }
            try self.growOrGiveUp(path)
        }
    }

    /// Takes the end of the file off the map whenever it has grown by some megabytes.
    ///
    /// A commit reads the last pages of the one before, and none is read again by another: they would add
    /// up to a twentieth of a file that is being filled. Some lie in gaps of the stretch before, so each
    /// stretch is let go of twice. Older pages stay, which readers may be using.
    private func letGoOfGrowth() {
        let length = self.room.used
        let (earlier, last) = self.lengthsLetGo ?? (length, length)
        self.lengthsLetGo = (earlier, last)
        guard length - last >= 4 << 20 else { return }
        self.lengthsLetGo = (last, length)
        guard let row = self.addressOfFirstRow(), let map = self.pages.map(around: row)
        else { return }
        self.pages.letGo(map.lowerBound + UInt(earlier)..<map.lowerBound + UInt(length))
    }

    private func addressOfFirstRow() -> UInt? {
        var (transaction, cursor): (OpaquePointer?, OpaquePointer?)
        guard mdb_txn_begin(self.handle, nil, UInt32(MDB_RDONLY), &transaction) == 0 else {
            return nil
        }
        defer { mdb_txn_abort(transaction) }
        guard mdb_cursor_open(transaction, self.tree, &cursor) == 0 else { return nil }
        defer { mdb_cursor_close(cursor) }
        var (key, value) = (MDB_val(), MDB_val())
        guard mdb_cursor_get(cursor, &key, &value, MDB_FIRST) == 0 else { return nil }
        return UInt(bitPattern: key.mv_data)
    }

    /// What a commit failed of.
    ///
    /// LMDB calls a write that ended early an input error, which is what a disk does that became
    /// full in the midst of it; whether it is full is found out by asking for as much room again.
    private func failure(_ code: Int32, _ bytes: Int, _ path: String) -> LMDBError {
        let operation = "committing to \(path)"
        if code == EIO, !self.finds(3 * bytes + (1 << 20)) {
            return LMDBError(operation, code: ENOSPC)
        }
        return LMDBError(operation, code: code)
    }

    /// Whether the file could grow by so many bytes now.
    private func finds(_ bytes: Int) -> Bool {
        var status = stat()
        guard fstat(self.file, &status) == 0 else { return false }
        let code = posix_fallocate(self.file, status.st_size, off_t(bytes))
        // No page that counts lies behind the size that the file had.
        ftruncate(self.file, status.st_size)
        return code == 0
    }

    private func growOrGiveUp(_ path: String) throws(LMDBError) {
        guard let wanted = self.next(self.room.map + 1) else {
            throw LMDBError(
                .failed,
                "committing to \(path)",
                "the file does not fit in the limit of virtual memory; raise ulimit -v or LimitAS"
            )
        }
        // A call of the owner's is over in microseconds, a snapshot may last.
        for _ in 0..<50 {
            if try self.grow(to: wanted) { return }
            usleep(200)
        }
        throw LMDBError(
            .busy,
            "committing to \(path)",
            "the map is full and cannot grow while a snapshot is being read"
        )
    }

    /// The map's next size; nil if a limit of virtual memory leaves no room for it.
    ///
    /// LMDB unmaps the file first, so a failed attempt would leave the environment unusable.
    private func next(_ wanted: Int) -> Int? {
        let (map, step) = (self.room.map, 64 << 20)
        var bytes = max(map, 1 << 20)
        while bytes / 4 * 3 < wanted { bytes *= 2 }
        guard AddressSpace.limit != nil else { return bytes }
        // A step is left to the heap.
        return [min(bytes, (wanted / 3 * 4 / step + 1) * step), map + step].first {
            AddressSpace.hasRoom(for: $0 - map + step)
        }
    }
}

import CLMDB

/// The LMDB that this process has loaded, which may differ from the one it was built with.
package enum LMDBLibrary {
    /// Refuses a library whose pages may differ from those that `DatabasePages` reads.
    ///
    /// Development builds of LMDB 1.0 call themselves 0.9.90.
    package static func check() throws(LMDBError) {
        var (major, minor, patch): (Int32, Int32, Int32) = (0, 0, 0)
        mdb_version(&major, &minor, &patch)
        guard (major, minor) != (0, 9) || patch >= 90 else { return }
        throw LMDBError(
            .failed,
            "loading LMDB \(major).\(minor).\(patch)",
            "its page format is not supported; install liblmdb 0.9, or name its directory in "
                + "LD_LIBRARY_PATH"
        )
    }
}

extension Logger {
    /// Warns if a converted or received backend takes nine tenths of the quota or more.
    ///
    /// One member's NOSPACE alarm stops all writes.
    func warnIfNearQuota(_ configuration: ServerConfiguration, before: Int, after: Int) {
        let quota = Int(configuration.quotaBytes)
        guard quota > 0, after >= quota - quota / 10 else { return }
        self.warn(
            "the backend is near or above its quota in ternd's format, and a NOSPACE alarm "
                + "would stop the writes of all members; raise --quota-backend-bytes",
            .number("bytes-before", before),
            .number("bytes-after", after),
            .number("quota-backend-bytes", quota)
        )
    }
}

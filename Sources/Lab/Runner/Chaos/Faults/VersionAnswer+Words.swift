extension VersionAnswer {
    /// `answered in 0.4 ms`, `refused` or `was silent for 300 ms`.
    var inWords: String {
        if self.answered { return "answered in \(self.elapsed.milliseconds) ms" }
        return self.refused ? "refused" : "did not answer within \(self.elapsed.milliseconds) ms"
    }
}

extension Duration {
    /// Milliseconds with one decimal, for people.
    var milliseconds: String {
        let tenths = Int((self / .milliseconds(1) * 10).rounded())
        return "\(tenths / 10).\(tenths % 10)"
    }
}

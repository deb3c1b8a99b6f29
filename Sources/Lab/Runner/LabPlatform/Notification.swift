/// What a service told its manager in one datagram (sd_notify(3)).
package struct Notification: Hashable, Sendable {
    package var isReady = false
    package var isStopping = false
    package var status: String?
    package var mainPID: Int32?
    /// Who sent it, as the kernel says.
    package let sender: Int32

    /// Reads the newline-separated assignments; unknown ones are left alone.
    package init(parsing text: String, sender: Int32) {
        self.sender = sender
        for line in text.split(whereSeparator: \.isNewline) {
            guard let equals = line.firstIndex(of: "=") else { continue }
            let value = line[line.index(after: equals)...]
            switch line[..<equals] {
            case "READY": self.isReady = value == "1"
            case "STOPPING": self.isStopping = value == "1"
            case "STATUS": self.status = String(value)
            case "MAINPID": self.mainPID = Int32(value)
            default: break
            }
        }
    }
}

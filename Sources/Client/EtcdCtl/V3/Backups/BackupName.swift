import Glibc

/// The file name of a backup, as in `backup-000000007-20270131T120000Z.db`.
struct BackupName {
    let text: String
    let number: Int
    /// The date in UTC, as in 20270131.
    let day: Int

    init?(_ text: String) {
        self.init(startOf: text)
        guard self.text == text else { return nil }
    }

    /// Ignores a suffix, such as that of a compressed backup.
    init?(startOf text: String) {
        guard let match = text.prefixMatch(of: /backup-([0-9]{9})-([0-9]+)T[0-9]{6}Z\.db/),
            let number = Int(match.1), let day = Int(match.2)
        else { return nil }
        self.text = String(match.0)
        self.number = number
        self.day = day
    }

    /// Nil if the number has more than nine digits.
    init?(number: Int, at seconds: Int) {
        guard number < 1_000_000_000 else { return nil }
        var time = time_t(seconds)
        var parts = tm()
        gmtime_r(&time, &parts)
        var stamp = [CChar](repeating: 0, count: 32)
        let length = strftime(&stamp, stamp.count, "%Y%m%dT%H%M%SZ", &parts)
        let digits = String(1_000_000_000 + number).dropFirst()
        self.init("backup-\(digits)-\(stamp.prefix(length).map(UInt8.init(bitPattern:)).text).db")
    }
}

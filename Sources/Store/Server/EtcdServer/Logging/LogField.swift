package import Basics

package struct LogField: Sendable, Equatable {
    package let name: String
    package let value: JSONText

    package static func text(_ name: String, _ value: String) -> LogField {
        LogField(name: name, value: .string(Redaction.text(value)))
    }

    package static func number(_ name: String, _ value: some BinaryInteger) -> LogField {
        LogField(name: name, value: .integer(Int64(clamping: value)))
    }

    static func took(_ nanoseconds: Int64) -> LogField {
        .text("took", "\(nanoseconds / 1_000_000)ms")
    }

    /// A member's or cluster's id, written as etcd does: hexadecimal without padding.
    package static func id(_ name: String, _ value: UInt64) -> LogField {
        LogField(name: name, value: .string(String(value, radix: 16)))
    }

    package static func flag(_ name: String, _ value: Bool) -> LogField {
        LogField(name: name, value: .boolean(value))
    }

    package static func texts(_ name: String, _ value: [String]) -> LogField {
        LogField(name: name, value: .strings(value.map(Redaction.text)))
    }
}

enum LogText {
    /// A moment in UTC with microseconds, as etcd 3.6 writes it.
    static func timestamp(_ sinceEpoch: Double) -> String {
        let seconds = Int64(sinceEpoch)
        let microseconds = Int64((sinceEpoch - Double(seconds)) * 1e6)
        let days = seconds / 86_400
        let second = seconds % 86_400
        let (year, month, day) = self.date(days)
        return self.padded(year, 4) + "-" + self.padded(month, 2) + "-" + self.padded(day, 2) + "T"
            + self.padded(second / 3_600, 2) + ":" + self.padded(second / 60 % 60, 2) + ":"
            + self.padded(second % 60, 2) + "." + self.padded(microseconds, 6) + "Z"
    }

    private static func padded(_ number: Int64, _ width: Int) -> String {
        let digits = "\(number)"
        return String(repeating: "0", count: max(0, width - digits.count)) + digits
    }

    /// The Gregorian date of a day counted from 1970-01-01.
    ///
    /// Years are counted from March, so that the leap day is a year's last.
    private static func date(_ days: Int64) -> (year: Int64, month: Int64, day: Int64) {
        let shifted = days + 719_468
        let era = shifted / 146_097
        let dayOfEra = shifted % 146_097
        let yearOfEra =
            (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let shiftedMonth = (5 * dayOfYear + 2) / 153
        let month = shiftedMonth < 10 ? shiftedMonth + 3 : shiftedMonth - 9
        let year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
        return (year, month, dayOfYear - (153 * shiftedMonth + 2) / 5 + 1)
    }
}

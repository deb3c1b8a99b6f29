import Glibc

extension DER {
    /// Reads a UTCTime or a GeneralizedTime as seconds since 1970.
    ///
    /// As in Go, the zone may be an offset, and a UTCTime may omit its seconds.
    mutating func time() throws -> Int {
        let element = try self.element()
        let isShort = element.tag == Tag.utcTime
        try Self.require(isShort || element.tag == Tag.generalizedTime)
        let digits = element.content.prefix { $0.isASCIIDigit }
        var fields = try Self.pairs(digits)
        if isShort, let year = fields.first {
            fields.insert(year < 50 ? 20 : 19, at: 0)
            if fields.count == 6 { fields.append(0) }
        }
        try Self.require(fields.count == 7)
        var parts = tm()
        (parts.tm_year, parts.tm_mon) = (fields[0] * 100 + fields[1] - 1900, fields[2] - 1)
        (parts.tm_mday, parts.tm_hour) = (fields[3], fields[4])
        (parts.tm_min, parts.tm_sec) = (fields[5], fields[6])
        let seconds = timegm(&parts)
        // timegm carries a field that is out of range over to the next.
        let normalized = [
            parts.tm_mon + 1, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec,
        ]
        try Self.require(normalized.elementsEqual(fields[2...]))
        return seconds - (try Self.offsetSeconds(element.content.dropFirst(digits.count)))
    }

    private static func offsetSeconds(_ zone: Bytes) throws -> Int {
        if zone.elementsEqual("Z".utf8) { return 0 }
        let fields = try Self.pairs(zone.dropFirst())
        try Self.require(
            fields.count == 2 && fields[0] <= 24 && fields[1] < 60 && fields != [0, 0]
        )
        let seconds = Int(fields[0] * 3600 + fields[1] * 60)
        if zone.first == UInt8(ascii: "+") { return seconds }
        try Self.require(zone.first == UInt8(ascii: "-"))
        return -seconds
    }

    private static func pairs(_ digits: Bytes) throws -> [Int32] {
        try Self.require(digits.count.isMultiple(of: 2) && digits.allSatisfy(\.isASCIIDigit))
        return stride(from: digits.startIndex, to: digits.endIndex, by: 2).map {
            Int32(digits[$0] - 0x30) * 10 + Int32(digits[$0 + 1] - 0x30)
        }
    }
}

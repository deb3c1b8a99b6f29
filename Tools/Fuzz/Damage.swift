import Basics
import EtcdAPISupport

extension SeededRandom {
    mutating func damaged(_ bytes: [UInt8]) -> [UInt8] {
        var bytes = bytes
        for _ in 0..<self.below(4) {
            guard !bytes.isEmpty else { return bytes }
            let place = self.below(bytes.count)
            let end = min(bytes.count, place + 1 + self.below(16))
            switch self.below(8) {
            case 0: bytes[place] ^= 1 << UInt8(self.below(8))
            case 1: bytes[place] = [0, 1, 0x7f, 0x80, 0xff][self.below(5)]
            case 2: bytes.removeSubrange(place..<end)
            case 3: bytes.insert(contentsOf: bytes[place..<end], at: self.below(bytes.count))
            case 4: bytes.removeSubrange(place...)
            // The largest number that a varint holds, or a length that nothing has.
            case 5: bytes.insert(contentsOf: [UInt8](repeating: 0xff, count: 9) + [1], at: place)
            case 6: bytes.replaceSubrange(place..<end, with: [UInt8](repeating: 0, count: 8))
            default: bytes.insert(UInt8(self.below(256)), at: place)
            }
        }
        return bytes
    }

    /// Bytes that a disk changed where they lay: pages keep their places.
    mutating func damagedInPlace(_ bytes: [UInt8]) -> [UInt8] {
        var bytes = bytes
        let (page, sector) = (4096, 512)
        for _ in 0..<(1 + self.below(3)) {
            let place = self.below(bytes.count - sector)
            let start = place / page * page
            switch self.below(6) {
            // Most of what leads elsewhere stands at the head of a page.
            case 0, 1: bytes[start + self.below(80)] ^= 1 << UInt8(self.below(8))
            case 2: bytes[place] ^= 1 << UInt8(self.below(8))
            case 3:
                let lost = place / sector * sector
                bytes.replaceSubrange(
                    lost..<(lost + sector),
                    with: [UInt8](repeating: 0, count: sector)
                )
            case 4:
                let other = self.below(bytes.count / page) * page
                bytes.replaceSubrange(start..<(start + page), with: bytes[other..<(other + page)])
            default: for byte in 0..<8 { bytes[place + byte] = UInt8(self.below(256)) }
            }
        }
        return bytes
    }

    /// A text with words replaced by numbers, signs and other words that nobody expects there.
    mutating func damaged(_ text: String) -> String {
        var lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
        for _ in 0..<(1 + self.below(4)) {
            guard !lines.isEmpty else { return "" }
            let place = self.below(lines.count)
            switch self.below(8) {
            case 0: lines.remove(at: place)
            case 1: lines.insert(lines[place], at: self.below(lines.count))
            case 2: lines[place] = "  " + lines[place]
            case 3:
                lines[place] = String(
                    decoding: self.damaged(Array(lines[place].utf8)),
                    as: UTF8.self
                )
            default: lines[place] = self.replacingWord(in: lines[place])
            }
        }
        return lines.joined(separator: "\n")
    }

    private mutating func replacingWord(in line: String) -> String {
        let isPart = { (letter: Character) in letter.isLetter || letter.isNumber }
        var words = line.split(omittingEmptySubsequences: false, whereSeparator: { !isPart($0) })
        guard !words.isEmpty else { return self.word() }
        let word = words[self.below(words.count)]
        words.removeAll()
        return line.replacing(word, with: self.word(), maxReplacements: 1)
    }

    /// A word that is an edge of something.
    mutating func word() -> String {
        let words = [
            "", "0", "-1", "1", "08", "1e9", "1e999", "NaN", "-0", "9223372036854775807",
            "9223372036854775808", "-9223372036854775808", "18446744073709551615",
            "18446744073709551616", "99999999999999999999999999", "0.000000001", "2562047h47m",
            "9999999h", "-5s", "null", "~", "true", "[]", "{}", "\"", "'", ":", "- ", "&a", "*a",
            "%",
            "\t", "\u{a0}", "\u{feff}", "\u{0}", "é", "𝛱", "n1", "@leader", "@all",
            "http://[::1]:0",
            "http://", "::", "a=b", ",", "1,,2", "..", "/", String(repeating: "9", count: 400),
            String(repeating: "[", count: 400),
        ]
        return words[self.below(words.count)]
    }

    /// A number or a span that a flag may take, at one of its ends.
    mutating func number() -> String {
        self.pick([
            "0", "1", "-1", "2147483647", "4294967295", "9223372036854775807",
            "18446744073709551615", "1ns", "1ms", "-1s", "2562047h", "100000h", "true", "false",
        ])
    }

    mutating func pick<Element>(_ elements: [Element]) -> Element {
        elements[self.below(elements.count)]
    }
}

package import Basics

/// Cuts JSON objects that follow each other out of bytes that come in pieces; each is looked at once.
///
/// It only finds where an object ends. What is wrong within is for its reader to say.
package struct JSONSplitter {
    /// The object that has begun.
    package private(set) var begun: [UInt8] = []
    private var depth = 0
    private var isInString = false
    private var isEscaped = false
    private var offset = 0

    package init() {}

    /// Takes the next byte; returns the object that it ends.
    package mutating func take(_ byte: UInt8) throws(JSONError) -> [UInt8]? {
        defer { self.offset += 1 }
        guard self.depth > 0 || byte == UInt8(ascii: "{") else {
            guard JSONReader.isSpace(byte) else {
                throw JSONError(expected: "an object in UTF-8", offset: self.offset)
            }
            return nil
        }
        self.begun.append(byte)
        switch byte {
        case _ where self.isEscaped: self.isEscaped = false
        case UInt8(ascii: "\""): self.isInString.toggle()
        case _ where self.isInString: self.isEscaped = byte == UInt8(ascii: "\\")
        case UInt8(ascii: "{"): self.depth += 1
        case UInt8(ascii: "}"): self.depth -= 1
        default: break
        }
        guard self.depth == 0 else { return nil }
        defer { self.begun = [] }
        return self.begun
    }
}

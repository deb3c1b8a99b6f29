/// Joins the JSON objects of a message's pieces to the object of the whole message.
///
/// The pieces come in the order of their fields, and the message has one list at most, which may go on from
/// one piece to the next: `{"a":1,"l":[2]}` and `{"l":[3],"z":4}` make `{"a":1,"l":[2,3],"z":4}`.
struct JSONJoiner {
    private var hasMembers = false
    /// Whether the last piece ended with a list, whose closing bracket was left out.
    private var isInList = false
    /// For each field that was begun and has not ended, the outermost first, whether it is a list.
    private var openFields: [Bool] = []

    /// Returns what is to be written for the next piece: punctuation, and then a part of its text.
    mutating func join(_ object: [UInt8]) -> (joint: String, members: ArraySlice<UInt8>) {
        var members = object.dropFirst().dropLast()
        guard !members.isEmpty else { return ("", members) }
        var joint = self.hasMembers ? "," : "{"
        if self.isInList {
            // Names have no colon.
            let value = members.drop { $0 != UInt8(ascii: ":") }.dropFirst()
            if value.first == UInt8(ascii: "[") {
                members = value.dropFirst()
            } else {
                joint = "],"
            }
        }
        self.hasMembers = true
        self.isInList = members.last == UInt8(ascii: "]")
        return (joint, self.isInList ? members.dropLast() : members)
    }

    /// Returns the start of a field whose object follows in pieces of its own, up to the next `end`.
    mutating func beginField(_ name: String, isRepeated: Bool) -> String {
        defer {
            self.openFields.append(isRepeated)
            (self.hasMembers, self.isInList) = (false, false)
        }
        if self.isInList, isRepeated { return "," }
        let listEnd = self.isInList ? "]" : ""
        let joint = self.hasMembers ? "," : "{"
        return "\(listEnd)\(joint)\"\(name)\":\(isRepeated ? "[" : "")"
    }

    /// Returns the end of the innermost object, and goes on with the one around it or with the next.
    mutating func end() -> String {
        defer {
            let field = self.openFields.popLast()
            (self.hasMembers, self.isInList) = (field != nil, field == true)
        }
        if self.isInList { return "]}" }
        return self.hasMembers ? "}" : "{}"
    }
}

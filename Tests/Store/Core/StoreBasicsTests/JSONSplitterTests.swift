import Basics
import StoreBasics
import Testing

@Suite struct JSONSplitterTests {
    @Test func `objects are cut apart whatever their strings hold`() throws {
        let objects = [#"{"a":{"b":"}\"\\"}}"#, "{}", #"{"c":["{"]}"#]
        var splitter = JSONSplitter()
        let found = try objects.joined(separator: "\r\n ").utf8.compactMap {
            try splitter.take($0).map { String(decoding: $0, as: UTF8.self) }
        }
        #expect(found == objects)
        #expect(throws: JSONError.self) { try splitter.take(UInt8(ascii: "[")) }
    }
}

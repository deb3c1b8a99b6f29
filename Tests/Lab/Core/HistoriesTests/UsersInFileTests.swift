import Histories
import Testing

@Suite struct UsersInFileTests {
    /// A stored sample of version 2.
    private static let sample = """
        {"type":"header","version":2}
        {"type":"invoke","id":0,"process":0,"time":1,"member":"n1","f":"change","access":{"op":"grantPermission","role":"r1","key":"u/a","end":"u/b","use":"write"}}
        {"type":"ok","id":0,"time":2}
        {"type":"invoke","id":1,"process":0,"time":3,"member":"n1","f":"change","access":{"op":"grantRole","role":"r1","user":"ann"}}
        {"type":"fail","id":1,"time":4,"error":"no leader"}
        {"type":"invoke","id":2,"process":1,"time":5,"member":"n1","f":"read","user":"ann","ops":[{"op":"range","key":"u/a/0"}]}
        {"type":"fail","id":2,"time":6,"error":"etcdserver: permission denied"}

        """

    @Test func `users and changes of roles are read, and written as they were`() throws {
        let history = try HistoryReader.read(Array(Self.sample.utf8))
        #expect(history.accessChanges[0].permission?.use == .write)
        #expect(history.accessChanges[1] == AccessChange(.grantRole, role: "r1", user: "ann"))
        #expect(history.labels[Int(history.operations[2].user)] == "ann")
        #expect(history.writtenRecords == Self.sample.records)
    }

    @Test func `fields of these names mean nothing in version 1`() throws {
        let start =
            #"{"type":"header","version":1}\#n{"type":"invoke","id":0,"process":0,"time":1,"f":"r","#
        let end = #""ops":[{"op":"range","key":"a"}]}\#n"#
        let history = try HistoryReader.read(Array((start + #""user":7,"access":[],"# + end).utf8))
        #expect(history.writtenRecords == (start + end).records)
    }

    @Test(arguments: [
        (
            #""use":"write""#, #""use":"all""#,
            "has an unknown role operation"
        ),
        (#""key":"u/a","#, "", "has a permission without a key"),
    ])
    func `a change that is none is refused with its line`(old: String, new: String, what: String) {
        let error = #expect(throws: HistoryError.self) {
            try HistoryReader.read(Array(Self.sample.replacing(old, with: new).utf8))
        }
        #expect(error?.line == 2 && error?.what == what)
    }
}

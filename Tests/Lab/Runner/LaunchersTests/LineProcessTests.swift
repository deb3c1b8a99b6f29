import Launchers
import Platform
import TestSupport
import Testing

@Suite struct LineProcessTests {
    @Test func `lines lose their marks and ends, and UTF-16 is named`() async throws {
        let directory = try TemporaryDirectory()
        let mark = #"\357\273\277"#
        let output = #"\#(mark){}\r\n\#(mark)\r\n\#(mark)[]\n{\000}\000\n"#
        let process = try await LineProcess(
            ProcessPlan("/usr/bin/printf", [output]),
            log: MemberLog(path: "\(directory.path)/log")
        )
        #expect(try await process.readLine() == Array("{}".utf8))
        #expect(try await process.readLine() == Array("[]".utf8))
        let wide = try await process.readLine()
        #expect(LineProcess.quote(wide).contains("UTF-16 without a byte order mark"))
    }
}

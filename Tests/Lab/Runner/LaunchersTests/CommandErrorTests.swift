import Launchers
import Clusters
import Testing

@Suite struct CommandErrorTests {
    @Test(arguments: [
        "", "ip saddr db1 drop\n  ~~~~~ ^^^\n", "Try 'x --help' for more information.\n",
    ])
    func `a failed command is quoted by its reason`(rest: String) async {
        let error = await #expect(throws: ClustersError.self) {
            try await LocalFiles().run(
                "/bin/sh",
                ["-c", #"printf %s "$0" >&2; exit 1"#, "noise\nError: why\n" + rest]
            )
        }
        #expect(error?.reason == "Error: why")
    }
}

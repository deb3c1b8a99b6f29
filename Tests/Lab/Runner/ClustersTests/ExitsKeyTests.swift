import ClusterModel
import Clusters
import Testing

@Suite struct ExitsKeyTests {
    private func declaration(_ key: String) throws -> ExitDeclaration? {
        let text = """
            apiVersion: tern/v1
            kind: Cluster
            name: toy
            system:
              name: toy
              client: [cat]
              services:
                - name: db
                  command: [cat]
                  \(key)
            """
        return try ClusterSpec(parsing: text, file: "toy.yaml")
            .resolve(ResolutionOptions(needsBinary: false)).serviceGroups[0].exits
    }

    @Test(arguments: [
        ExitDeclaration.system, ExitDeclaration([]),
        ExitDeclaration([.init([.number(3), .error], when: [.cutOff], panics: true)]),
    ])
    func `the key is read as a verdict prints it`(_ declaration: ExitDeclaration) throws {
        #expect(try self.declaration(declaration.yaml) == declaration)
    }

    @Test(arguments: [
        ("{status: 0, when: cutOff}", "from 1 to 255"), ("{status: [3]}", "when"),
        ("{status: 3, when: [cutoff]}", "cutOff"), ("{status: all, when: cutOff}", "\"any\""),
    ])
    func `a refusal names what is expected`(rule: String, words: String) {
        let error = #expect(throws: (any Error).self) { try self.declaration("exits: [\(rule)]") }
        #expect(error.map { "\($0)".contains(words) } ?? false)
    }
}

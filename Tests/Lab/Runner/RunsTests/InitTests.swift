import Clusters
import Experiments
import Faults
import Platform
import TestSupport
import Testing

@Suite struct InitTests {
    @Test func `a printed experiment means the same as the shipped one`() async throws {
        let shell = try Shell()
        let shipped = "\(BuiltTool.repository())/clusters/experiments"
        for file in try Files.list(shipped) {
            let text = try await shell.succeed("init", String(file.dropLast(".yaml".count))).output
            #expect(!text.contains("$schema"))
            try shell.write(text, to: file)
            let texts = try [shipped, shell.scratch.path].map { directory in
                let experiment = try Experiment.load("\(directory)/\(file)")
                let cluster = try Files.readText(experiment.clusterFile)
                let resolved = experiment.resolvedText(
                    schedule: FaultSchedule(experiment.steps),
                    seed: 1,
                    clusterPath: "cluster.yaml"
                )
                // The first line names the file, and a program runs in the file's directory.
                return cluster
                    + resolved.drop { $0 != "\n" }.replacing(/directory: [^,}\n]*/, with: "")
            }
            #expect(texts[0] == texts[1], "\(file)")
        }
        #expect(try await shell.tern("init", "dem").errors.contains("did you mean \"demo\""))
    }
}

import ArgumentParser

struct InitCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Print an experiment file to start from.",
        example: "tern init > mine.yaml"
    )

    func run() {
        print(
            """
            # Check this file with tern run FILE --dry-run.
            # tern schema experiment lists all keys.
            apiVersion: tern/v1
            kind: Experiment
            cluster: three  # a shipped cluster, or a path such as ./prod.yaml
            workload: {kind: register}  # or kubernetes, watch, lease, lock
            duration: 15s
            schedule:  # tern --help lists the faults
              - {at: 2s, fault: "kill @leader", for: 3s}
              - {at: 8s, fault: "isolate @leader", for: 4s}
            # Linearizability and lost writes are always checked.
            # Limits depend on your election timeout:
            # expectations: {newLeaderWithin: 5s, writeOutage: 6s}
            """
        )
    }
}

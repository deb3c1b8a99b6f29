import Glibc
import Platform

/// etcdctl and etcdutl in one program: a table of commands, read by `CommandLineReader`.
package enum EtcdCtlMain {
    package static func run() async {
        Signals.exitAtTerminationAsProcessOne()
        // A closed pipe is noticed where it is written to.
        Signals.ignoreBrokenPipes()
        let words = OwnArguments.all
        do {
            let invocation = try Program(path: words.first?.text ?? "").read(
                Array(words.dropFirst())
            )
            if invocation.path.count == 1, invocation.isOn(.version) {
                let api = invocation.api == .v2 ? "2" : "3.6"
                return Console.print(
                    Program.etcdctl.version(api: api, calledAs: invocation.program)
                )
            }
            guard let run = invocation.command.run, !invocation.isOn(.help) else {
                return Console.print(Help(invocation).text)
            }
            try LabCluster.enter(for: invocation)
            if invocation.api == .v2, !invocation.command.isOffline,
                try API.choice(in: words) == nil
            {
                Console.note(
                    """
                    \(invocation.program): \(invocation.name) uses API v2, whose keys and \
                    users are separate from those of v3
                    """
                )
            }
            try await run(invocation)
        } catch {
            Failure(error).end()
        }
        // Nothing is left to wait for: connections end with the process.
        exit(0)
    }
}

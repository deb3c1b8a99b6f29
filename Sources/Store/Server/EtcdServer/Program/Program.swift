import Backends
import Glibc
import Platform
import ReplicaCore
import StorePlatform

public enum Program {
    public static func main() -> Never {
        Signals.reportTraps()
        Signals.exitAtTerminationAsProcessOne()
        Signals.unblock([Signals.terminate, Signals.interrupt])
        Limits.raiseOpenFiles()
        Allocator.configure()
        let arguments = Array(CommandLine.arguments.dropFirst())
        do throws(ProgramError) {
            switch try CommandLineFlags.parse(arguments) {
            case .help:
                print(HelpText.help, terminator: "")
            case .version(let shown):
                print(HelpText.version(shown))
            case .serve(let flags, let ignored):
                try Self.serve(flags, ignored: ignored)
            }
            exit(0)
        } catch {
            Self.end(error)
        }
    }

    private static func end(_ error: ProgramError) -> Never {
        if error.showsUsage {
            let text = Array("\(Redaction.text(error.description))\n\(HelpText.usage)\n".utf8)
            try? Files.write(text, to: 2, path: "standard error")
        } else {
            Logger.initial.fatal("cannot start", .text("error", error.description))
        }
        exit(error.status)
    }

    private static func serve(_ flags: FlagValues, ignored: [String]) throws(ProgramError) {
        let start = try Startup.read(
            flags,
            environment: Self.environment(),
            host: DefaultRoute.address
        )
        let logger = try Logger(start.configuration.logging)
        logger.set(.member, to: start.configuration.name)
        logger.info("Running: ", .texts("args", Redaction.arguments(CommandLine.arguments)))
        start.tell(logger, ignored: ignored)
        Self.blameDatabase("\(start.configuration.dataDirectory)/member/snap/db", logger)
        let signal: Int32
        do throws(ProgramError) {
            signal = try RunningServer(start.configuration, logger).run()
        } catch {
            logger.fatal("the server stopped", .text("error", error.description))
            exit(error.status)
        }
        logger.info("closed etcd server")
        logger.flush()
        // As etcd: the sender sees its signal, and a container that was stopped gracefully exits with 0.
        if signal != 0, !Signals.isProcessOne { Signals.exit(by: signal) }
    }

    /// Names the database in whatever is said last when it cannot be read, and what to do then.
    private static func blameDatabase(_ path: String, _ logger: Logger) {
        let moreMemory = "allow it more (ulimit -d or -v, LimitDATA or LimitAS)"
        DatabaseFailure.handle { reason, lacksMemory in
            if lacksMemory {
                Self.die(logger, "out of memory", "\(path): \(reason); \(moreMemory)")
            }
            let remedy = "if the file is damaged, \(StopReason.damageRemedy)"
            Self.die(logger, "the database cannot be read", "\(path): \(reason); \(remedy)")
        }
        Signals.adviseAtTraps(
            "if this happens at every start, \(path) is damaged: \(StopReason.replacement)"
        )
    }

    /// Ends the process at once because going on would break a promise; nothing leaves any more.
    static func die(_ logger: Logger, _ what: String, _ reason: String) -> Never {
        logger.fatal(what, .text("error", reason))
        _exit(1)
    }

    private static func environment() -> [String: String] {
        var variables: [String: String] = [:]
        var next = environ
        while let entry = next.pointee {
            let text = String(cString: entry)
            next += 1
            guard let equals = text.firstIndex(of: "=") else { continue }
            variables[String(text[..<equals])] = String(text[text.index(after: equals)...])
        }
        return variables
    }
}

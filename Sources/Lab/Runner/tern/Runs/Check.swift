import ArgumentParser
import Basics
import Checkers
import Foundation
import Histories
import Lab
import Platform
import Reports
import Verdicts

/// Says whether a recorded history keeps the store's promise.
struct CheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Judges a recorded run or history again and says what it found.",
        usage:
            "tern check <file> [<options>]\ntern check kubernetes --endpoint <endpoint> [<options>]",
        discussion: """
            A run that tern recorded is held to what it promised, any other history to whatever it \
            can show: linearizability, the promises of watches and leases, and the rights of users. \
            Ends with 0 when that was kept, 1 when not, 2 when it cannot be told or nothing was \
            answered, 64 when the file cannot be read as a history.

            tern check kubernetes --endpoint HOST:PORT puts a running store through the calls that \
            kube-apiserver makes instead, below a prefix of its own. Ends with 0 when all of that \
            holds, 1 when not, 3 when nobody answers.
            """,
        example: "tern check .tern/runs/latest"
    )

    enum Format: String, ExpressibleByArgument, CaseIterable {
        case tern
        case jepsen
        case porcupineKeyValue = "porcupine-kv"
    }

    enum Output: String, ExpressibleByArgument, CaseIterable {
        case text, json
    }

    @Argument(help: "The history, or the directory of the run that recorded it: .tern/runs/latest.")
    var file: String

    @Option(
        help: """
            How the history is written: tern; jepsen, the log of Jepsen's etcd tests; or \
            porcupine-kv, the key-value histories of Porcupine's tests.
            """
    )
    var format = Format.tern

    @Option(name: [.customShort("o"), .long], help: "How the verdict is printed: text or json.")
    var output = Output.text

    @Flag(help: "Hold serializable reads only to the state at their revision.")
    var serializableReadsMayBeStale = false

    @Option(help: "The store that `tern check kubernetes` asks, as host:port.")
    var endpoint: String?

    @OptionGroup(title: "For tern check kubernetes") var tls: TLSOptions

    func validate() throws {
        guard self.file == "kubernetes" else {
            if self.endpoint != nil {
                throw ValidationError("--endpoint is for tern check kubernetes")
            }
            if self.tls.isGiven {
                throw ValidationError("certificates are for tern check kubernetes")
            }
            return
        }
        // A history or a run may have that name.
        guard self.endpoint == nil, !FileManager.default.fileExists(atPath: self.file) else {
            return
        }
        throw ValidationError("tern check kubernetes needs --endpoint HOST:PORT")
    }

    func run() async throws {
        if let endpoint = self.endpoint { return try await self.tryKubernetes(endpoint) }
        switch self.format {
        case .tern: try self.judge()
        case .jepsen:
            try self.search { bytes throws(ImportError) in try ValueHistory.jepsen(bytes) }
        case .porcupineKeyValue:
            try self.search { bytes throws(ImportError) in try ValueHistory.porcupineKeyValue(bytes)
            }
        }
    }

    private func tryKubernetes(_ endpoint: String) async throws {
        let tls = self.tls.isGiven ? try self.tls.context() : nil
        let contract = try await Interruption.whileWatching {
            try await KubernetesContract(endpoint: endpoint, tls: tls)
        }
        print(self.output == .json ? try contract.json() : contract.text)
        throw ExitCode(contract.holds ? 0 : 1)
    }

    /// Histories with revisions: the judge of runs.
    private func judge() throws {
        var record = try Self.record(self.file)
        if self.serializableReadsMayBeStale {
            record.expectations.serializableReadsMayBeStale = true
        }
        let text = CheckText(record)
        print(self.output == .json ? text.json : text.text)
        throw ExitCode(text.judgement.status.exitCode)
    }

    /// Histories without: the search.
    private func search(
        _ read: ([UInt8]) throws(ImportError) -> ValueHistory
    ) throws {
        let bytes: [UInt8]
        do throws(PlatformError) {
            bytes = try Files.read(self.file, bytesMax: 256 << 20)
        } catch {
            throw error.code == 0 ? UnusableFile("\(error)") : UnusableFile.unopened(self.file)
        }
        // An editor may have saved it again; what is no text is for the format's reader to refuse.
        let saved = (try? SavedText.decode(bytes)).map { Array($0.utf8) }
        let history: ValueHistory
        do {
            history = try read(saved ?? bytes)
        } catch {
            throw UnusableFile(
                "\(self.file) is no \(self.format.rawValue) history: \(error). Is --format right?"
            )
        }
        guard !history.operations.isEmpty else {
            throw UnusableFile(
                "\(self.file) holds no operation in the format \(self.format.rawValue). Is --format"
                    + " right?"
            )
        }
        let verdict = LinearizabilitySearch().check(history)
        let words = SearchVerdictText(history: history, verdict: verdict)
        print(self.output == .json ? words.json : words.text)
        throw ExitCode(verdict.exitCode)
    }

    /// Reads a history file, or what a run's directory has.
    private static func record(_ argument: String) throws -> RunRecord {
        var isDirectory: ObjCBool = false
        let isThere = FileManager.default.fileExists(atPath: argument, isDirectory: &isDirectory)
        guard isThere, isDirectory.boolValue else {
            return RunRecord(ofFile: try HistoryFile.read(argument))
        }
        let run = RunFiles(path: argument)
        guard run.hasHistory else {
            throw UnusableFile(
                "\(argument) is a directory without a history.jsonl. Name a history, or the directory"
                    + " of a run."
            )
        }
        return try run.record()
    }
}

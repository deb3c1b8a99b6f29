import Histories
import TestSupport
import Testing
import Verdicts

@Suite struct FormatAgreementTests {
    /// The options that both a run and an imported history can be checked with.
    private static func options(for model: PlantedHistory.Model) -> [Expectations] {
        var strict = Expectations()
        strict.agreement = false
        var weak = strict
        weak.linearizable = false
        switch model {
        case .register: return [strict]
        case .set:
            weak.allowDuplicates = false
            return [strict, weak]
        case .append:
            // An imported history has no final reads that could prove a loss.
            weak.lostAcks = nil
            return IsolationLevel.allCases.map { level in
                weak.isolation = level
                return weak
            }
        }
    }

    private static func exitCodes(
        of planted: PlantedHistory,
        _ options: Expectations
    ) throws -> [String: Int32] {
        var writer = HistoryWriter()
        writer.write(planted.run)
        var histories = try ["run": planted.run, "file": HistoryReader.read(writer.buffer)]
        for (name, text) in ["EDN": planted.edn, "JSON": planted.json, "log": planted.log] {
            histories[name] = try text.map { try JepsenReader.read(Array($0.utf8)) }
            histories[name]?.start(from: "nil")
        }
        histories["Porcupine"] = try planted.porcupine.map {
            try PorcupineReader.read(Array($0.utf8))
        }
        return histories.mapValues { RunEvaluation(of: $0, against: options).status.exitCode }
    }

    @Test(arguments: PlantedHistory.Model.allCases)
    func `each defect gets the same verdict in every format`(model: PlantedHistory.Model) throws {
        // Four seeds give registers with and without swaps and repeated values.
        let sample: UInt64 = model == .register ? 4 : 1
        let seeds = TestMachine.isThorough ? 20 : sample
        for defect in [nil] + model.defects {
            for seed in 0..<seeds {
                let planted = PlantedHistory(model, defect: defect, seed: seed)
                for options in Self.options(for: model) {
                    let codes = try Self.exitCodes(of: planted, options)
                    let comment: Comment =
                        "\(String(describing: defect)), seed \(seed), \(options.field): \(codes)"
                    #expect(Set(codes.values).count == 1, comment)
                    if defect == nil {
                        #expect(codes["run"] == 0, comment)
                    } else if options.linearizable || options.isolation == .strict {
                        #expect(codes["run"] == 1, comment)
                    }
                }
            }
        }
    }

    @Test(arguments: [
        nil, PlantedHistory.Defect.staleRead, .lostWrite, .inventedValue, .wrongMatch,
    ])
    func `keys, escapes and extra fields change no verdict`(defect: PlantedHistory.Defect?) throws {
        for seed in 0..<UInt64(TestMachine.isThorough ? 200 : 8) {
            var disguised = DisguisedHistory(defect: defect, seed: seed)
            for format in DisguisedHistory.Format.allCases {
                guard let history = try disguised.read(as: format) else { continue }
                let evaluation = RunEvaluation(
                    of: history,
                    against: Expectations(forImported: history)
                )
                #expect(
                    evaluation.status.exitCode == (defect == nil ? 0 : 1),
                    "\(format), seed \(seed)"
                )
            }
        }
    }
}

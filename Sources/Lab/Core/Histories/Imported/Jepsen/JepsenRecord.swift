/// The fields of an invocation or a completion, from a map or from a line of a log.
struct JepsenRecord {
    let tree: EDNTree
    let line: Int
    var index = EDNTree.missing
    let process: EDNTree.Value
    let type: EDNTree.Value
    let function: EDNTree.Value
    let value: EDNTree.Value

    /// The outcome of a completion; nil for any other type.
    var outcome: Outcome? { self.tree.name(self.type).outcome }

    func error(_ problem: String) -> ImportError {
        ImportError.content(line: self.line, problem: problem)
    }

    /// An error about a model without a checker, which lists the others.
    func unsupported(_ problem: String) -> ImportError {
        self.error("\(problem). The models are list-append, registers and sets")
    }
}

extension JepsenRecord {
    /// Of repeated keys, the first counts.
    init(map: EDNTree.Value, in tree: EDNTree, line: Int) throws(ImportError) {
        let missing = EDNTree.missing
        var (index, type, process, function, value) = (missing, missing, missing, missing, missing)
        var rest = tree.kind(map) == .map ? tree.range(map) : 0..<0
        while let key = tree.next(in: &rest), let item = tree.next(in: &rest) {
            let name = tree.name(key)
            if index == missing, name == .index {
                index = item
            } else if type == missing, name == .type {
                type = item
            } else if process == missing, name == .process {
                process = item
            } else if function == missing, name == .function {
                function = item
            } else if value == missing, name == .value {
                value = item
            }
        }
        guard tree.isScalar(type) else {
            throw ImportError(line: line, problem: "a record must be a map with a type")
        }
        self.init(
            tree: tree,
            line: line,
            index: index,
            process: process,
            type: type,
            function: function,
            value: value
        )
    }
}

/// Jepsen's vocabulary.
extension EDNName {
    static let index = EDNName("index")
    static let process = EDNName("process")
    static let type = EDNName("type")
    static let function = EDNName("f")
    static let value = EDNName("value")
    static let nemesis = EDNName("nemesis")

    static let invoke = EDNName("invoke")
    static let ok = EDNName("ok")
    static let fail = EDNName("fail")
    static let info = EDNName("info")

    static let appendStep = EDNName("append")
    static let readStep = EDNName("r")
    static let writeStep = EDNName("w")

    var outcome: Outcome? {
        switch self {
        case .ok: .ok
        case .fail: .fail
        case .info: .info
        default: nil
        }
    }
}

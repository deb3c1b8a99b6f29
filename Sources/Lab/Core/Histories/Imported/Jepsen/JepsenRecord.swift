/// The fields of an invocation or a completion, from a map or from a line of a log.
struct JepsenRecord {
    let tree: EDNTree
    let line: Int
    var index = EDNTree.missing
    var process = EDNTree.missing
    var type = EDNTree.missing
    var function = EDNTree.missing
    var value = EDNTree.missing
    var key = EDNTree.missing
    var time = EDNTree.missing
    /// The names and values of the map, from the first that may be unknown to the models.
    var otherFields: Range<EDNTree.Value> = 0..<0

    /// The outcome of a completion; nil for any other type.
    var outcome: Outcome? { self.tree.name(self.type).outcome }

    /// Whether this is the value of a field that every model reads.
    func hasField(at item: EDNTree.Value) -> Bool {
        item == self.index || item == self.process || item == self.type || item == self.function
            || item == self.value
    }

    func error(_ problem: String) -> ImportError {
        ImportError.content(line: self.line, problem: problem)
    }

    /// An error about a model without a checker, which lists the others.
    func unsupported(_ problem: String) -> ImportError {
        self.error("\(problem). The models are list-append, registers and sets")
    }
}

extension JepsenRecord {
    init(map: EDNTree.Value, in tree: EDNTree, line: Int) throws(ImportError) {
        self.init(tree: tree, line: line)
        var repeated: EDNTree.Value?
        var rest = tree.kind(map) == .map ? tree.range(map) : 0..<0
        while let name = tree.next(in: &rest), var item = tree.next(in: &rest) {
            let field = tree.name(name)
            switch field {
            case .index: swap(&self.index, &item)
            case .type: swap(&self.type, &item)
            case .process: swap(&self.process, &item)
            case .function: swap(&self.function, &item)
            case .value: swap(&self.value, &item)
            case .time:
                self.time = item
                continue
            default:
                if self.otherFields.isEmpty { self.otherFields = name..<rest.upperBound }
                guard field == .key else { continue }
                swap(&self.key, &item)
            }
            if item != EDNTree.missing { repeated = name }
        }
        guard tree.isScalar(self.type) else {
            throw ImportError(line: line, problem: "a record must be a map with a type")
        }
        // EDN forbids it, and readers of JSON disagree on which one counts.
        if let repeated { throw self.error("the field \(tree.quoted(repeated)) occurs twice") }
    }
}

/// Jepsen's vocabulary.
extension EDNName {
    static let index = EDNName("index")
    static let process = EDNName("process")
    static let type = EDNName("type")
    static let function = EDNName("f")
    static let value = EDNName("value")
    static let key = EDNName("key")
    static let time = EDNName("time")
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

import Basics
import YAMLFiles

extension JSONText {
    /// The document of a cluster file, in which a setting such as `1.10` keeps its spelling.
    init(keepingSpellingOf value: YAMLValue, isSetting: Bool = false) {
        if value.isMapping {
            let pairs = value.entries.map { entry in
                let hasSettings = entry.key.contains(/^(environment|command|\w*[fF]lags)$/)
                return (
                    entry.key,
                    JSONText(keepingSpellingOf: entry.value, isSetting: isSetting || hasSettings)
                )
            }
            self = .object(pairs)
        } else if value.isList {
            self = .array(value.items.map { JSONText(keepingSpellingOf: $0, isSetting: isSetting) })
        } else {
            self = isSetting && value.content != .null ? .string(value.text) : value.json
        }
    }

    /// The value of a key; a missing key is null, and so is an object that loses its last key.
    subscript(key: String) -> JSONText {
        get { self.pairs.first { $0.0 == key }?.1 ?? .null }
        set {
            var pairs = self.pairs
            switch (pairs.firstIndex { $0.0 == key }, newValue) {
            case (nil, .null): return
            case (nil, _): pairs.append((key, newValue))
            case (let index?, .null): pairs.remove(at: index)
            case (let index?, _): pairs[index].1 = newValue
            }
            self = pairs.isEmpty ? .null : .object(pairs)
        }
    }

    private var pairs: [(String, JSONText)] {
        guard case .object(let pairs) = self else { return [] }
        return pairs
    }

    /// The text of a scalar; nil for anything else.
    var scalarText: String? {
        switch self {
        case .string(let text): text
        case .boolean, .integer, .number: self.compact()
        case .null, .array, .object: nil
        }
    }

    /// Changes each item of a list, and removes those that become null.
    mutating func editItems(_ edit: (inout JSONText) -> Void) {
        guard case .array(var items) = self else { return }
        for index in items.indices { edit(&items[index]) }
        self = .array(items.filter { $0 != .null })
    }
}

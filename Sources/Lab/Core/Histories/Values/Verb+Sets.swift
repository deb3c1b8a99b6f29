extension Verb {
    package static let ofSets: [Verb] = [.add, .list]

    package static let add = Verb(write: "add", encoding: .etcdRequest) { step, text in
        "add \(step.valueText(text)) to \(text(step.key))"
    }

    package static let list = Verb(read: "list", result: .values, encoding: .etcdRequest) {
        elements,
        _ in
        elements.count == 1 ? "1 element" : "\(elements.count) elements"
    }
}

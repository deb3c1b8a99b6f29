extension Verb {
    package static let ofLists: [Verb] = [.append, .readList]

    package static let append = Verb(write: "append", isTransactional: true) { step, text in
        "append \(step.valueText(text)) to \(text(step.key))"
    }

    package static let readList = Verb(read: "readList", result: .values, isTransactional: true) {
        elements,
        text in
        ValueStep.words(forList: elements, text)
    }
}

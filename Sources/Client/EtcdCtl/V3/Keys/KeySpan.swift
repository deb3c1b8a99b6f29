import EtcdAPI

/// The keys that operands and `--prefix` or `--from-key` name.
struct KeySpan {
    var key: [UInt8]
    var end: [UInt8] = []

    static let prefix = Option("prefix", .boolean, "Select all keys with the prefix KEY.")
    static let fromKey = Option(
        "from-key",
        .boolean,
        "Select all keys greater than or equal to KEY."
    )

    /// `operands` are the key and perhaps the end of the range.
    init(_ operands: some Collection<[UInt8]>, _ invocation: Invocation) throws(Failure) {
        let (isPrefix, isOpen) = (invocation.isOn(Self.prefix), invocation.isOn(Self.fromKey))
        guard !isPrefix || !isOpen else {
            throw .usage("`--prefix` and `--from-key` cannot be set at the same time, choose one")
        }
        guard operands.count == 1 || !isPrefix && !isOpen else {
            throw .usage(
                "too many arguments, only accept one argument when `--prefix` or `--from-key` is set"
            )
        }
        let key = operands.first ?? []
        self.init(prefix: key)
        if isOpen {
            self.end = KeyRange.toTheLast
        } else if !isPrefix {
            (self.key, self.end) = (key, operands.dropFirst().first ?? [])
        }
    }

    init(prefix: [UInt8]) {
        (self.key, self.end) = (prefix.isEmpty ? [0] : prefix, KeyRange.end(ofPrefix: prefix))
    }
}

extension LabEvent {
    /// Adds the fields for the facts that versions 1 to 4 gave only in text for people.
    mutating func migrateFromVersion4() {
        switch self.name {
        case "member" where self["signal"] == nil:
            if let signal = self.formerSignal { self.fields.append(Field("signal", "\(signal)")) }
        case "note" where self["skipped"] == nil:
            let text = self["text"] ?? ""
            if let mark = text.firstRange(of: ": skipped because ")
                ?? text.firstRange(of: ": left out, because")
            {
                self.fields.append(Field("skipped", String(text[..<mark.lowerBound])))
            }
        case "fault" where self["mark"] == nil:
            self.fields = self.fields.flatMap { field in
                Self.formerMark(of: field).map { [field, Field("mark", $0)] } ?? [field]
            }
        default: break
        }
    }

    /// Marks the prevented probes and the compactions, which versions 1 to 5 told apart only by their text.
    mutating func migrateFromVersion5() {
        guard self.name == "fault" else { return }
        if let words = self["fault"]?.split(separator: " "), words.first == "compact" {
            self.fields.append(Field("compacts", String(words.dropFirst().first ?? "current")))
        }
        self.fields = self.fields.enumerated().flatMap { index, field in
            let isPrevented =
                field.name == "probe" && self.fields.dropFirst(index + 1).first?.name != "mark"
                && ["not probed: ", "not asked: "].contains { field.value.contains($0) }
            return isPrevented ? [field, Field("mark", "prevented")] : [field]
        }
    }

    /// Marks the start limit, and the crash reports of Python, Java and Rust, which versions 1 to 10 only quoted.
    mutating func migrateFromVersion10() {
        switch self.name {
        case "member" where self["startLimit"] == nil:
            guard self["detail"]?.hasPrefix("start limit") ?? false else { return }
            self.fields.append(Field("startLimit", "yes"))
        case "crash" where self["status"] != nil || self["signal"] != nil: self.rereadQuotedLog()
        default: break
        }
    }

    /// Versions 1 to 10 took a panic and a cause in the machine from a phrase anywhere in the log.
    private mutating func rereadQuotedLog() {
        let lines = (self["log"] ?? "").split(whereSeparator: \.isNewline).map(String.init)
        let status = self["status"].flatMap { Int32($0) }
        let report = CrashReport(endOf: lines, status: status)
        if self["panic"] == nil || status != CrashReport.goStatus {
            self.fields.removeAll { $0.name == "panic" }
            let hasErrorStatus = status.map { (1...128).contains($0) || $0 > 192 } ?? false
            if let report, report.signal == nil, report.isAlwaysFatal || hasErrorStatus {
                self.fields.append(Field("panic", "yes"))
            }
        }
        // The quotation of a long report of Go is only its start.
        let words = self["panic"] != nil && report == nil ? [self["firstLine"] ?? ""] : lines
        if MachineError.named(in: words, report: report, wasReady: self["starting"] == nil) == nil {
            self.fields.removeAll { $0.name == "machineError" }
        }
    }

    /// From `SIGKILL` or `signal 11`; 0 for a sent signal whose number makes no difference.
    private var formerSignal: Int? {
        guard let detail = self["detail"] else { return nil }
        switch self["state"] {
        case "killed": return detail.hasSuffix("KILL") ? 9 : 0
        case "exited" where detail.hasPrefix("signal "): return Int(detail.dropFirst(7))
        default: return nil
        }
    }

    private static func formerMark(of field: Field) -> String? {
        guard field.name == "probe" else { return nil }
        if field.value.hasSuffix(": started on the damaged file and caught up") {
            return "keepsDamage"
        }
        let words = field.value.split(separator: " ")
        guard words.count > 2, words[2] == "point" else { return nil }
        return words[1] == "failed" || field.value.contains("not probed: ") ? "missedPoint" : nil
    }
}

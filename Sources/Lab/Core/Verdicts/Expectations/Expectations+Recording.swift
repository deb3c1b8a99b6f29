import Faults
package import Histories
import LabEvents

/// How a history's header records the run's expectations: one field, a word for each promise.
///
///     "expected":"linearizable lostAcks=0 newLeaderWithin=8s agreement operations=100"
extension Expectations {

    package var field: LabEvent.Field {
        var words: [String] = []
        if self.linearizable { words.append("linearizable") }
        if let level = self.isolation { words.append("isolation=\(level.rawValue)") }
        if let isAllowed = self.allowDuplicates { words.append("allowDuplicates=\(isAllowed)") }
        if self.watch { words.append("watch") }
        if self.lease { words.append("lease") }
        if self.users { words.append("users") }
        if let limit = self.lostAcks { words.append("lostAcks=\(limit)") }
        if let limit = self.newLeaderWithin {
            words.append("newLeaderWithin=\(SpanText.print(limit))")
        }
        if let limit = self.writeOutage { words.append("writeOutage=\(SpanText.print(limit))") }
        if let limit = self.leaderOverlap { words.append("leaderOverlap=\(SpanText.print(limit))") }
        if let limit = self.recoveryWithin {
            words.append("recoveryWithin=\(SpanText.print(limit))")
        }
        if let limit = self.elections { words.append("elections=\(limit)") }
        if let names = self.services { words.append("services=\(names.joined(separator: ","))") }
        words += self.percentiles.map { "\($0.name)=\(SpanText.print($0.limit))" }
        if let limit = self.failedRequests { words.append("failedRequests=\(limit)") }
        if let status = self.exitStatus { words.append("exitStatus=\(status)") }
        if !self.serviceInstances.isEmpty {
            words.append("serviceInstances=\(self.serviceInstances.joined(separator: ","))")
        }
        if let limit = self.takeoverWithin {
            words.append("takeoverWithin=\(SpanText.print(limit))")
        }
        if self.exclusive { words.append("exclusive") }
        if let limit = self.convergesWithin {
            words.append("convergesWithin=\(SpanText.print(limit))")
        }
        words += self.forbiddenLogs.map { Self.word(for: $0, as: "forbidden") }
        words += self.requiredLogs.map { Self.word(for: $0, as: "required") }
        if self.serializableReadsMayBeStale { words.append("staleReads") }
        if self.apiReads { words.append("apiReads") }
        if self.clockDriftMax > 0 { words.append("clockDrift=\(self.clockDriftMax)") }
        if self.agreement { words.append("agreement") }
        if self.progress { words.append("progress") }
        words.append("operations=\(self.operationsMin)")
        return LabEvent.Field(HeaderKey.expected.rawValue, words.joined(separator: " "))
    }

    private static func word(for log: LogText, as role: String) -> String {
        let text = log.text.replacing("%", with: "%25").replacing(" ", with: "%20")
        return "\(role)\(log.isPattern ? "Patterns" : "Logs")=\(text)"
    }

    private static func text(of word: String) -> String {
        word.replacing("%20", with: " ").replacing("%25", with: "%")
    }

    /// What the header of a history says, with the words that this version does not know; nil when it
    /// says nothing, as where something other than `tern` recorded it.
    package static func recorded(
        in history: History
    ) -> (
        expectations: Expectations, unknown: [String]
    )? {
        guard let text = history[.expected] else {
            return nil
        }
        var expectations = Expectations()
        expectations.linearizable = false
        expectations.lostAcks = nil
        expectations.agreement = false
        let words = text.split(separator: " ").map(String.init)
        let unknown = words.filter { !expectations.take($0) }
        return (expectations, unknown)
    }

    /// Takes in one word; false when it means nothing here.
    private mutating func take(_ word: String) -> Bool {
        let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
        guard let name = parts.first else { return false }
        guard parts.count == 2 else {
            switch name {
            case "linearizable": self.linearizable = true
            case "watch": self.watch = true
            case "lease": self.lease = true
            case "users": self.users = true
            case "exclusive": self.exclusive = true
            case "staleReads": self.serializableReadsMayBeStale = true
            case "apiReads": self.apiReads = true
            case "agreement": self.agreement = true
            case "progress": self.progress = true
            default: return false
            }
            return true
        }
        return self.take(name, parts[1])
    }

    private mutating func take(_ name: String, _ value: String) -> Bool {
        switch name {
        case "isolation":
            guard let level = IsolationLevel(rawValue: value) else { return false }
            self.isolation = level
        case "allowDuplicates":
            guard let isAllowed = Bool(value) else { return false }
            self.allowDuplicates = isAllowed
        case "lostAcks":
            guard let limit = Int(value) else { return false }
            self.lostAcks = limit
        case "newLeaderWithin":
            guard let limit = try? SpanText.parse(value) else { return false }
            self.newLeaderWithin = limit
        case "leaderOverlap":
            guard let limit = try? SpanText.parse(value) else { return false }
            self.leaderOverlap = limit
        case "serviceInstances":
            self.serviceInstances = value.split(separator: ",").map(String.init)
        case "takeoverWithin":
            guard let limit = try? SpanText.parse(value) else { return false }
            self.takeoverWithin = limit
        case "convergesWithin":
            guard let limit = try? SpanText.parse(value) else { return false }
            self.convergesWithin = limit
        case "writeOutage":
            guard let limit = try? SpanText.parse(value) else { return false }
            self.writeOutage = limit
        case "recoveryWithin":
            guard let limit = try? SpanText.parse(value) else { return false }
            self.recoveryWithin = limit
        case "elections":
            guard let limit = Int(value) else { return false }
            self.elections = limit
        case "services": self.services = value.split(separator: ",").map(String.init)
        case "failedRequests":
            guard let limit = FailureLimit(value) else { return false }
            self.failedRequests = limit
        case "forbiddenLogs": self.forbiddenLogs.append(LogText(Self.text(of: value)))
        case "forbiddenPatterns":
            self.forbiddenLogs.append(LogText(Self.text(of: value), isPattern: true))
        case "requiredLogs": self.requiredLogs.append(LogText(Self.text(of: value)))
        case "requiredPatterns":
            self.requiredLogs.append(LogText(Self.text(of: value), isPattern: true))
        case "clockDrift":
            guard let share = Double(value), (0..<1).contains(share) else { return false }
            self.clockDriftMax = share
        case "operations":
            guard let least = Int(value) else { return false }
            self.operationsMin = least
        case "exitStatus":
            guard let status = Int(value) else { return false }
            self.exitStatus = status
        default:
            guard let time = try? SpanText.parse(value),
                let limit = PercentileLimit(name: name, limit: time)
            else { return false }
            self.percentiles.append(limit)
        }
        return true
    }
}

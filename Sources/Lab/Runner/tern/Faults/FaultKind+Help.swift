import ArgumentParser
import Faults

extension FaultKind {
    /// The command's line under USAGE.
    var synopsis: String {
        (["tern", self.rawValue] + self.placeholders
            + self.options.filter(\.isRequired).map { "--\($0.name) <\($0.value ?? "")>" } + [
                "[<options>]"
            ]).joined(separator: " ")
    }

    /// The command's entry under ARGUMENTS; hidden if it takes none.
    var argumentHelp: ArgumentHelp {
        guard !self.placeholders.isEmpty else { return .private }
        // The parser adds the outer brackets.
        let name = self.placeholders.joined(separator: " ").replacing("[<", with: "<").dropFirst()
        return ArgumentHelp(
            self.operands.help,
            valueName: String(name[..<(name.lastIndex(of: ">") ?? name.endIndex)])
        )
    }

    /// Its details and its requirements, which `scripts/generate faults` reads.
    var discussion: String {
        // An installed cluster is rebuilt from a survivor's files, which needs no process of the lab.
        let alternative = self.sample?.survivor == nil ? "" : " or an installed cluster"
        let ofSample = (self.sample?.requirements ?? [])
            .map { $0.text + ($0 == .ownProcesses ? alternative : "") }.joined(separator: "; ")
        // The sample has just one of the possible points.
        let needs =
            self.traits.contains(.actsOnlyAtPoint) ? "whatever its crash point needs" : ofSample
        return [self.details, needs.isEmpty ? "" : "Needs: \(needs)."].filter { !$0.isEmpty }
            .joined(separator: "\n\n")
    }

    private var placeholders: [String] {
        self.operands.text.lowercased().split(separator: " ").map { word in
            word.hasSuffix("...")
                ? "<\(word.dropLast(3))> ..."
                : word.first == "[" ? "[<\(word.dropFirst().dropLast())>]" : "<\(word)>"
        }
    }
}

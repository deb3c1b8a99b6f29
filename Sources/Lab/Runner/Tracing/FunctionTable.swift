import Platform

package struct ProgramFunction: Sendable {
    package let name: String
    package let address: Int
}

/// The functions of a program, by name.
package protocol FunctionTable: Sendable {
    /// In no particular order.
    var all: [ProgramFunction] { get }

    /// The functions whose names end with these components.
    func matching(_ suffix: String) -> [ProgramFunction]
}

extension FunctionTable {
    /// Why a name matches nothing, as the rest of a sentence about the program.
    package func absence(of name: String) -> String {
        let all = self.all
        // Go's own table would have matched these, so the program has only its symbols.
        let isGo = all.contains { $0.name == "runtime.main" }
        guard isGo, let full = GoFunctions.matching(name, among: all).first else {
            return "has no such function, or it is inlined everywhere"
        }
        return
            "has no function table of Go 1.16 or newer, so give the full symbol, such as 'call:\(full.name)'"
    }
}

extension TracedProcess {
    /// Go's own table, or else the program's symbols; nil if it has neither.
    package func functions() throws -> (any FunctionTable)? {
        if let table = try GoFunctions(of: self) { return table }
        return try ELFSymbols(file: self.path("exe"), loadAddress: self.loadAddress)
    }

    /// The address at which its executable is mapped.
    func loadAddress() throws -> Int {
        try self.mapping(named: Files.destination(ofLink: self.path("exe"))).lowerBound
    }
}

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

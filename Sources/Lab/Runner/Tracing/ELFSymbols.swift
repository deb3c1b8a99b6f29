import Foundation

/// The functions in the symbol table of an executable, as the compilers of C, C++ and Rust leave it.
package struct ELFSymbols: FunctionTable {
    package let all: [ProgramFunction]

    package init(names: [String]) {
        self.all = names.enumerated().map { ProgramFunction(name: $1, address: $0) }
    }

    /// Nil for a stripped program; `loadAddress` is needed if it is position-independent.
    package init?(file: String, loadAddress: () throws -> Int = { 0 }) throws {
        let image = ELFImage(
            data: try Data(contentsOf: URL(filePath: file), options: .alwaysMapped)
        )
        let functions = try image.functions()
        guard !functions.isEmpty else { return nil }
        let base = try image.isPositionIndependent ? loadAddress() - image.baseAddress : 0
        self.all = functions.map {
            ProgramFunction(name: $0.name, address: base + $0.address)
        }
    }

    /// A symbol matches exactly, or as the mangled form of a path such as `Raft::apply`.
    ///
    /// C++ and Rust write each component after its length.
    package func matching(_ suffix: String) -> [ProgramFunction] {
        let exact = self.all.filter { $0.name == suffix }
        guard exact.isEmpty else { return exact }
        let mangled = suffix.split(separator: ":").map { "\($0.utf8.count)\($0)" }.joined()
        // A part that the compiler has split off, such as NAME.cold, is no entry of the function.
        return self.all.filter {
            $0.name.hasPrefix("_") && $0.name.contains(mangled) && !$0.name.hasSuffix(".cold")
        }
    }
}

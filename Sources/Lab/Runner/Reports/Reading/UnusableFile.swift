import Basics
import Foundation

/// Why a file or directory that a user named cannot be used, in one sentence.
package struct UnusableFile: ExitCoded, Equatable {
    package let description: String
    /// 64 for what is not what it was named for, 3 when the system refuses.
    package let exitCode: Int32

    package init(_ description: String, exitCode: Int32 = 64) {
        self.description = description
        self.exitCode = exitCode
    }

    package static func unopened(_ file: String) -> UnusableFile {
        FileManager.default.fileExists(atPath: file)
            ? UnusableFile("cannot open \(file): check that it is a readable file")
            : UnusableFile("there is no file \(file)")
    }
}

import Glibc

/// This process's command line as bytes: a key need not be UTF-8.
package enum OwnArguments {
    /// With the program's name first.
    package static var all: [[UInt8]] {
        (0..<Int(CommandLine.argc)).compactMap { CommandLine.unsafeArgv[$0] }
            .map { UnsafeRawBufferPointer(start: $0, count: strlen($0)) }.map(Array.init)
    }

    /// Has this process go on as another program, found as a shell finds it; returns why it cannot.
    ///
    /// - Parameters:
    ///   - words: The program and its arguments.
    ///   - variables: What is to be set in its environment, or with nil removed.
    /// - Returns: Only when it fails.
    package static func become(
        _ words: [[UInt8]],
        variables: [(name: String, value: String?)] = []
    ) -> PlatformError {
        for (name, value) in variables {
            if let value { setenv(name, value, 1) } else { unsetenv(name) }
        }
        let texts = words.map { strdup($0.map(CChar.init(truncatingIfNeeded:)) + [0]) }
        // The program would inherit what this thread holds back, and that broken pipes are ignored.
        Signals.unblock(Array(1...31))
        Signals.restoreDefault(SIGPIPE)
        if let program = texts.first ?? nil { execvp(program, texts + [nil]) }
        let code = errno
        return PlatformError(
            "running",
            String(decoding: words.first ?? [], as: UTF8.self),
            code: code
        )
    }
}

import Platform
import TestSupport
import Testing

@Suite struct PreloadedLibraryTests {
    @Test(arguments: ["tern", "ternd", "ternctl"])
    func `a library that sets a variable while it loads leaves a program its arguments`(
        program: String
    ) async throws {
        let place = try TemporaryDirectory()
        let source = """
            #include <stdlib.h>
            __attribute__((constructor)) static void start(void) { setenv("LOADED", "1", 1); }
            """
        let script = """
            echo "$1" | clang -shared -fPIC -x c -o library.so - || exit
            LD_PRELOAD=./library.so exec "$0" --no-such-flag
            """
        let result = try await BuiltTool.run(
            "/bin/bash",
            ["-c", script, BuiltTool.path(program), source],
            directory: place.path
        )
        #expect(result.errors.contains("no-such-flag"), "\(result.errors)")
        #expect(!result.errors.contains("LD_PRELOAD"))
    }
}

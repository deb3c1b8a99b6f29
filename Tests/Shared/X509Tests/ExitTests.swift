import COpenSSL
import Glibc
import Testing

@Suite struct ExitTests {
    @Test func `OpenSSL stays usable while the process exits`() async {
        await #expect(processExitsWith: .exitCode(7)) {
            // Handlers run in reverse order, so this one would follow OpenSSL's cleanup.
            atexit { _exit(EVP_MD_fetch(nil, "SHA256", nil) != nil ? 7 : 1) }
            EVP_MD_free(EVP_MD_fetch(nil, "SHA256", nil))
            exit(0)
        }
    }
}

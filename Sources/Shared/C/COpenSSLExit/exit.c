#include <openssl/crypto.h>

// By default OpenSSL frees its state in `exit`, and a thread that is still in a handshake crashes.
// Only the process's first call into OpenSSL can turn that off.
__attribute__((constructor)) static void keep_openssl_at_exit(void) {
    OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
}

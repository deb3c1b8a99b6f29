#include "CTracing.h"

// int clock_gettime(clockid_t edi, struct timespec *rsi). It uses no stack, and only registers that the
// caller saves.
__asm__(".pushsection .rodata\n"
        "clock_code_start:\n"
#ifdef __x86_64__
        "  mov $228, %eax\n"  // SYS_clock_gettime
        "  syscall\n"
        "  test %eax, %eax\n"
        "  jnz 1f\n"
        "  cmp $8, %edi\n"  // TERN_CLOCK_COUNT
        "  jae 1f\n"
        "  imul $24, %edi, %edi\n"
        "  lea clock_code_end(%rip), %r8\n"
        "  add %rdi, %r8\n"  // r8 = this clock's shift
        "  imul $1000000000, (%rsi), %rcx\n"
        "  add 8(%rsi), %rcx\n"  // rcx = now
        "  mov %rcx, %rax\n"
        "  sub (%r8), %rax\n"
        "  imulq 16(%r8)\n"
        "  shrd $32, %rdx, %rax\n"  // rax = (now - anchor) * drift / 2^32
        "  add 8(%r8), %rax\n"
        "  add %rcx, %rax\n"
        "  xor %edx, %edx\n"
        "  mov $1000000000, %ecx\n"
        "  div %rcx\n"
        "  mov %rax, (%rsi)\n"
        "  mov %rdx, 8(%rsi)\n"
        "  xor %eax, %eax\n"
        "1: ret\n"
#endif
        "clock_code_end:\n"
        ".popsection\n");

__attribute__((visibility("hidden"))) extern const uint8_t clock_code_start[], clock_code_end[];

const uint8_t *tern_clock_code(size_t *length) {
    *length = (size_t)(clock_code_end - clock_code_start);
    return clock_code_start;
}

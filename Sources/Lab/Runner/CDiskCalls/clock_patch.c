#include "CClockCalls.h"

// Each function asks the kernel for the true time, and adds the current offset of the tern_clock_state at
// patch_end. They change only registers that the caller saves. r9 is cleared again, so that no later call
// of the program passes the filter by accident.
__asm__(".pushsection .rodata\n"
        ".balign 8\n"
        "patch_clock_gettime:\n"  // int (clockid_t edi, struct timespec *rsi)
#ifdef __x86_64__
        "  mov $228, %eax\n"
        "  call 3f\n"
        "  test %eax, %eax\n"
        "  jnz 2f\n"
        "  test %edi, %edi\n"  // CLOCK_REALTIME
        "  jz 1f\n"
        "  cmp $5, %edi\n"  // CLOCK_REALTIME_COARSE
        "  je 1f\n"
        "  cmp $8, %edi\n"  // CLOCK_REALTIME_ALARM
        "  je 1f\n"
        "  cmp $11, %edi\n"  // CLOCK_TAI
        "  jne 2f\n"
        "1: mov 8(%rsi), %rdx\n"
        "  call 4f\n"
        "  mov %rdx, 8(%rsi)\n"
        "  xor %eax, %eax\n"
        "2: ret\n"
        "3: mov patch_end(%rip), %r9d\n"  // Performs the system call eax, and repeats it after EINTR.
        "  push %rax\n"
        "  syscall\n"
        "  pop %rcx\n"
        "  xor %r9d, %r9d\n"
        "  cmp $-4, %eax\n"
        "  jne 2b\n"
        "  mov %ecx, %eax\n"
        "  jmp 3b\n"
        "4: imul $1000000000, (%rsi), %rax\n"  // Shifts the seconds at rsi and the nanoseconds in rdx.
        "  add %rdx, %rax\n"
        "  lea patch_end(%rip), %r8\n"
        "  mov 4(%r8), %ecx\n"
        "  add 8(%r8,%rcx,8), %rax\n"
        "  xor %edx, %edx\n"
        "  mov $1000000000, %ecx\n"
        "  div %rcx\n"
        "  mov %rax, (%rsi)\n"
        "  ret\n"
#endif
        "patch_gettimeofday:\n"  // int (struct timeval *rdi, struct timezone *rsi)
#ifdef __x86_64__
        "  mov $96, %eax\n"
        "  call 3b\n"
        "  test %eax, %eax\n"
        "  jnz 2b\n"
        "  test %rdi, %rdi\n"
        "  jz 2b\n"
        "  mov %rdi, %rsi\n"
        "  imul $1000, 8(%rsi), %rdx\n"
        "  call 4b\n"
        "  mov %edx, %eax\n"
        "  xor %edx, %edx\n"
        "  mov $1000, %ecx\n"
        "  div %ecx\n"
        "  mov %rax, 8(%rsi)\n"
        "  xor %eax, %eax\n"
        "  ret\n"
#endif
        "patch_time:\n"  // time_t (time_t *rdi)
#ifdef __x86_64__
        "  push %rdi\n"
        "  sub $16, %rsp\n"
        "  xor %edi, %edi\n"
        "  mov %rsp, %rsi\n"
        "  call patch_clock_gettime\n"
        "  pop %rax\n"
        "  pop %rdx\n"
        "  pop %rdi\n"
        "  test %rdi, %rdi\n"
        "  jz 2b\n"
        "  mov %rax, (%rdi)\n"
        "  ret\n"
#endif
        ".balign 8\n"
        "patch_end:\n"
        ".popsection\n");

__attribute__((visibility("hidden"))) extern const uint8_t patch_clock_gettime[], patch_gettimeofday[], patch_time[],
    patch_end[];

struct tern_clock_patch tern_clock_patch(void) {
    return (struct tern_clock_patch){
        .code = patch_clock_gettime,
        .length = (size_t)(patch_end - patch_clock_gettime),
        .clock_gettime = 0,
        .gettimeofday = (size_t)(patch_gettimeofday - patch_clock_gettime),
        .time = (size_t)(patch_time - patch_clock_gettime),
    };
}

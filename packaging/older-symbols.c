// Lets programs that are built on Debian 12 load with glibc 2.34 and libstdc++ 11, as on RHEL 9.
// That system is only imitated: the C sources compile with the headers of glibc 2.34 and
// Linux 5.14, and the archive runs `tern run quick` on conda-forge's glibc 2.34 and libstdc++ 11.
//
// Swift's runtime calls three functions that have newer default versions. scripts/build redirects each to its
// wrapper here. The old versions differ only in SVID error handling and in thread cancellation, which nothing uses.
#ifdef __x86_64__
#define FIRST_GLIBC "GLIBC_2.2.5"
#else
#define FIRST_GLIBC "GLIBC_2.17"
#endif

__asm__(".symver old_hypot, hypot@" FIRST_GLIBC);
double old_hypot(double, double);
double __wrap_hypot(double x, double y) { return old_hypot(x, y); }

__asm__(".symver old_hypotf, hypotf@" FIRST_GLIBC);
float old_hypotf(float, float);
float __wrap_hypotf(float x, float y) { return old_hypotf(x, y); }

// std::condition_variable::wait
__asm__(".symver old_wait, _ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE@GLIBCXX_3.4.11");
void old_wait(void *, void *);
void __wrap__ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE(void *self, void *lock) { old_wait(self, lock); }

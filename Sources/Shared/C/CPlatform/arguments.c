// Gives Swift's `CommandLine` the arguments that `main` gets.
//
// Swift's runtime searches for them on the stack, in front of `environ`. It finds none if a preloaded library,
// such as libfaketime, has set a variable, because that moves `environ` to the heap.

void _swift_stdlib_overrideUnsafeArgvArgc(char **argv, int argc);

// glibc calls constructors with the arguments of `main`.
__attribute__((constructor)) static void pass_arguments_to_swift(int argc, char **argv) {
    _swift_stdlib_overrideUnsafeArgvArgc(argv, argc);
}

// The Swift runtime reads the arguments from /proc, and has none where that is not mounted. glibc
// gives them to every constructor.
void _swift_stdlib_overrideUnsafeArgvArgc(char **arguments, int count);

__attribute__((constructor)) static void pass_arguments(int count, char **arguments) {
    _swift_stdlib_overrideUnsafeArgvArgc(arguments, count);
}

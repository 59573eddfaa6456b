internal import Glibc
internal import HostSystem

/// `--check` of `keelson server` and `keelson agent`.
enum CheckOnly {
    /// Prints the result, and ends the process.
    static func finish(warnings: [String], _ check: () throws -> Void) -> Never {
        for warning in warnings { StandardStream.error.offer("warning: \(warning)\n") }
        do {
            try check()
        } catch {
            StandardStream.error.offer("error: \(error)\n")
            exit(1)
        }
        print("The flags, the configuration and the data directory are in order.")
        exit(0)
    }
}

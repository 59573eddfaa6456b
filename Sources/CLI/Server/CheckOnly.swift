internal import Glibc
internal import HostSystem
internal import StoreCommands

/// `--check` of `keelson server` and `keelson agent`.
enum CheckOnly {
    /// Prints the result, and ends the process.
    /// - Parameter check: returns whether it has checked all data.
    static func finish(warnings: [String], _ check: @escaping @Sendable () async throws -> Bool)
        throws -> Never
    {
        for warning in warnings { StandardStream.error.offer("warning: \(warning)\n") }
        try runToEnd {
            do {
                let isComplete: Bool = try await check()
                print("The flags, the configuration and the data directory are in order.")
                if !isComplete {
                    print(
                        "The store does not run, so its network and encryption keys were not compared with them."
                    )
                }
            } catch {
                StandardStream.error.offer("error: \(error)\n")
                exit(1)
            }
        }
        exit(0)
    }
}

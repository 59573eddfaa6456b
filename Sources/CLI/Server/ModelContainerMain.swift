internal import ClusterHost
internal import Glibc
internal import HostSystem
internal import ModelContainers
internal import ResourceModel
internal import StockServing
internal import StoreCommands

/// The containers that `keelson model install` and its controller start.
enum ModelContainerMain {
    /// Does not return if the arguments ask for one.
    static func runIfAsked(_ arguments: [String]) {
        guard arguments.count == 4, arguments[1] == PodRole.verb,
            let role = PodRole(rawValue: arguments[2])
        else { return }
        let signals: TerminationSignals = TerminationSignals()
        _ = signal(SIGPIPE, SIG_IGN)
        do {
            let container: ModelContainer = ModelContainer(
                try JSON(parsing: arguments[3]), log: LineLog.logger(level: "info")
            ) { _ = try await signals.next() }
            try runToEnd { try await container.run(role) }
            exit(0)
        } catch {
            StandardStream.error.offer("error: \(error)\n")
            exit(1)
        }
    }
}

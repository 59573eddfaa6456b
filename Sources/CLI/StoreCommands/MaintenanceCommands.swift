package import ArgumentParser
internal import EtcdAPI
internal import EtcdClient
internal import NIOCore
internal import Primitives
internal import StoreModel
internal import Wire

/// `keelson alarm`.
package struct AlarmCommand: ParsableCommand {
    package static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "alarm", abstract: "List or clear the alarms of a store.",
        discussion: """
            NOSPACE means that the store has reached its quota and refuses writes. Delete keys and \
            compact, run `keelson defrag`, then `keelson alarm disarm`.
            """,
        subcommands: [List.self, Disarm.self])

    package init() {}

    struct List: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "List the active alarms.",
            discussion: "keelson alarm list")
        @OptionGroup var connection: ConnectionOptions

        func run() throws {
            try AlarmCommand.print(connection) { try await $0.alarms() }
        }
    }

    struct Disarm: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Clear all alarms, and list them.",
            discussion: "keelson alarm disarm")
        @OptionGroup var connection: ConnectionOptions

        func run() throws {
            try AlarmCommand.print(connection) { try await $0.disarm() }
        }
    }

    private static func print(
        _ connection: ConnectionOptions,
        _ ask: @escaping @Sendable (RemoteClient) async throws -> [Alarm]
    ) throws {
        try runToEnd {
            let format: OutputFormat = try connection.format(
                processEnvironment, allowed: [.simple, .json])
            let alarms: [Alarm] = try await withClient(connection.settings(processEnvironment), ask)
            guard format == .json else {
                for alarm in alarms {
                    Swift.print("memberID:\(alarm.member) alarm:\(alarm.kind.wireName)")
                }
                return
            }
            let objects: [String] = alarms.map {
                "{\"memberID\":\($0.member),\"alarm\":\($0.kind.rawValue)}"
            }
            Swift.print("{\"alarms\":[\(objects.joined(separator: ","))]}")
        }
    }
}

/// `keelson defrag`.
package struct DefragCommand: ParsableCommand {
    package static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "defrag", abstract: "Return a store's free space to the file system.",
        discussion: """
            Members serve reads and writes meanwhile. The default timeout is 10m.

            keelson defrag --endpoints 127.0.0.1:2379
            """)
    @OptionGroup var options: EndpointOptions

    package init() {}

    package func run() throws {
        let options: EndpointOptions = options
        try runToEnd {
            _ = try options.connection.format(processEnvironment, allowed: [.simple])
            var hasFailed: Bool = false
            for var target in try await options.targets(processEnvironment) {
                let member: String = "etcd member[\(target.endpoints[0])]"
                do {
                    // An unreachable member fails within the short timeout.
                    _ = try await withClient(target) { try await $0.status() }
                    if options.connection.commandTimeout == nil,
                        processEnvironment["ETCDCTL_COMMAND_TIMEOUT"] == nil
                    {
                        target.callTimeout = .minutes(10)
                    }
                    try await withClient(target) { try await $0.defragment() }
                    print("Finished defragmenting \(member)")
                } catch let status as GRPCStatus {
                    complain("Failed to defragment \(member) (\(CommandFailure(status).message))")
                    hasFailed = true
                }
            }
            if hasFailed { throw CommandFailure(message: "") }
        }
    }
}

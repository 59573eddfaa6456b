internal import ArgumentParser
internal import BackupRecorder
internal import CommandSupport
internal import EtcdServer
internal import ResourceModel

/// What a recorder records, when, and for how long.
struct RecordingOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp("Only these namespaces, and cluster-scoped objects.", valueName: "a,b"))
    var includeNamespaces: [String] = []
    @Option(help: ArgumentHelp("Leave out these namespaces.", valueName: "a,b"))
    var excludeNamespaces: [String] = []
    @Option(help: ArgumentHelp("Only these resources, such as deployments.apps.", valueName: "a,b"))
    var includeResources: [String] = []
    @Option(help: ArgumentHelp("Leave out these resources.", valueName: "a,b"))
    var excludeResources: [String] = []
    @Option(help: ArgumentHelp("Time between snapshots (default 1h).", valueName: "duration"))
    var backupInterval: String?
    @Option(help: ArgumentHelp("Cron schedule of snapshots, in UTC.", valueName: "cron"))
    var backupSchedule: String?
    @OptionGroup var retention: RetentionOptions

    private var schedule: [String: String] {
        [
            "backup-interval": backupInterval, "backup-schedule": backupSchedule,
        ].compactMapValues(\.self).merging(retention.given) { $1 }
    }

    /// The values that were given, by flag.
    var given: [String: String] {
        let lists: [String: [String]] = [
            "include-namespaces": includeNamespaces, "exclude-namespaces": excludeNamespaces,
            "include-resources": includeResources, "exclude-resources": excludeResources,
        ]
        return schedule.merging(
            lists.filter { !$1.isEmpty }.mapValues { $0.joined(separator: ",") }
        ) { $1 }
    }

    /// - Parameter namespace: that of `--namespace`.
    func scope(adding namespace: String?) throws -> RecordingScope {
        func names(_ given: [String]) -> [String] {
            given.flatMap { $0.split(separator: ",") }.map { $0.lowercased() }.sorted()
        }
        var scope = RecordingScope()
        (scope.namespaces, scope.excludedNamespaces) = (
            names(includeNamespaces + [namespace ?? ""]), names(excludeNamespaces)
        )
        (scope.resources, scope.excludedResources) = (
            names(includeResources), names(excludeResources)
        )
        for name in scope.namespaces + scope.excludedNamespaces
        where !NameRule.dns1123Label.allows(name) {
            throw CommandFailure("\(GoText.quoted(name)) is not the name of a namespace")
        }
        return scope
    }

    /// The server's flags have the same names, and are checked there.
    func settings(adding others: [String]) throws -> StoreSettings {
        guard
            case .run(let settings) = try StoreFlags.parse(
                ["--name=recorder"] + others + schedule.map { "--\($0)=\($1)" }.sorted())
        else {
            throw CommandFailure("invalid flags")
        }
        return settings
    }
}

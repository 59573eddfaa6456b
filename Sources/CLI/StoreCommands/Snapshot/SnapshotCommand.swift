package import ArgumentParser
internal import Environment
internal import EtcdServer
internal import Glibc
internal import HostSystem
internal import Storage
internal import StoreModel
internal import Wire

/// `keelson snapshot`: backups of a store, and what becomes of them.
package struct SnapshotCommand: ParsableCommand {
    /// How the command is called.
    package static let configuration = CommandConfiguration(
        commandName: "snapshot", abstract: "Save, inspect and restore the files of a store.",
        discussion:
            "A snapshot holds the store's keys, and no volumes, images or models. To back up a cluster with those, run: keelson backup now",
        subcommands: [
            SnapshotSaveCommand.self, SnapshotStatusCommand.self, SnapshotVerifyCommand.self,
            SnapshotListCommand.self, SnapshotPruneCommand.self, SnapshotDiffCommand.self,
            SnapshotRestoreCommand.self, SnapshotApplyCommand.self, SnapshotLogCommand.self,
            SnapshotDrillCommand.self, SnapshotExportCommand.self,
        ])

    /// Nothing given.
    package init() {}
}

/// How the commands on backups print.
struct BackupOutputOptions: ParsableArguments, Sendable {
    @Option(name: [.customShort("w"), .long], help: "Output format: simple, table or json.")
    var writeOut = "simple"

    /// - Throws: if there is no such format here.
    func format() throws -> OutputFormat {
        guard let format = OutputFormat(rawValue: writeOut), format != .fields else {
            throw CommandFailure.badFormat(
                "unsupported output format \"\(writeOut)\": expected simple, table or json")
        }
        return format
    }
}

/// Runs a command on backups to its end; whatever went wrong becomes one line.
func runOnBackups(_ body: @escaping @Sendable () async throws -> Void) throws {
    try runToEnd {
        do {
            try await body()
        } catch let status as GRPCStatus {
            throw CommandFailure(status)
        } catch let failure as CommandFailure {
            throw failure
        } catch {
            throw CommandFailure(any: error)
        }
    }
}

extension CommandFailure {
    /// Gives what can go wrong with backups a text.
    init(any error: any Error) {
        switch error {
        case let error as CommandFailure: self = error
        case let error as DiskError: self.init(message: error.text)
        case let error as KeyValueFailure: self.init(message: error.text)
        default: self.init(message: "\(error)")
        }
    }
}

/// Ends the process for a disk that cannot be trusted.
func endOnFault(_ exitCode: Int32 = 1) -> @Sendable (BackendError) -> Never {
    return { error in
        complain(error: "\(error)")
        exit(exitCode)
    }
}

/// The wall clock in seconds since 1970.
var nowSeconds: Int64 { HostClock.unixSeconds }

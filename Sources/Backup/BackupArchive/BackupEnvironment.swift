internal import FoundationEssentials

/// The location and the key that commands use where no flag names them.
package enum BackupEnvironment {
    package static var location: String? { value("KEELSON_BACKUP_LOCATION") }
    package static var keyFile: String? { value("KEELSON_BACKUP_KEY_FILE") }

    private static func value(_ name: String) -> String? {
        ProcessInfo.processInfo.environment[name].flatMap { $0.isEmpty ? nil : $0 }
    }
}

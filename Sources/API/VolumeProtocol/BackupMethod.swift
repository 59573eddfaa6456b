/// How a volume was read, which says how consistent its backup is.
package enum BackupMethod: String, Sendable {
    case snapshot, hooks, live, frozen, idle

    package var text: String {
        switch self {
        case .snapshot: "read from a snapshot"
        case .hooks: "read between hooks"
        case .live: "read while in use"
        case .frozen: "read while its pods were frozen"
        case .idle: "read while no pod ran"
        }
    }
}

/// How a volume was read, which says how consistent its backup is.
package enum BackupMethod: String, Sendable {
    case snapshot, hooks, live, frozen, idle

    package var text: String {
        switch self {
        case .snapshot: "from a snapshot"
        case .hooks: "between hooks"
        case .live: "of live files"
        case .frozen: "with its pods frozen"
        case .idle: "while no pod ran"
        }
    }
}

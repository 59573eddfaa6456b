internal import ClusterHost

/// A further cluster on this machine, as `--cluster NAME` makes it.
struct NamedCluster {
    let name: String

    init(_ name: String) throws {
        guard (1...40).contains(name.utf8.count), name.first != "-",
            name.utf8.allSatisfy({ "abcdefghijklmnopqrstuvwxyz0123456789-".utf8.contains($0) })
        else {
            throw LifecycleError(
                "invalid --cluster \"\(name)\": expected up to 40 lower-case letters, digits and dashes"
            )
        }
        self.name = name
    }

    /// Holds the data directory and the backups.
    var root: String { DataDirectory(nil).path.dropLast("server".count) + "clusters/" + name }
    var directory: DataDirectory { DataDirectory(root + "/server") }
}

internal import EtcdFormats
package import EtcdServer
internal import Glibc
package import Logging
internal import Storage

extension StoreNode {
    /// A member on the machine's disk, whose failure or removal ends the process.
    package static func ofProcess(
        _ settings: StoreSettings, _ log: Logger, exit: @escaping @Sendable (Int32) -> Void
    ) -> StoreNode {
        let node: StoreNode = StoreNode(settings: settings, disk: PosixDisk(), log: log) { ending in
            switch ending {
            case .removed:
                log.error("the member has been permanently removed from the cluster")
                exit(0)
            case .failed(let reason):
                log.critical("the member failed", metadata: ["reason": "\(reason)"])
                exit(1)
            }
        }
        node.allowEtcdSnapshots(log)
        return node
    }

    /// Gives the member what `--snapshot-format etcd` needs from the subject Backup.
    private func allowEtcdSnapshots(_ log: Logger) {
        exportSnapshot = { own, path in
            let disk: PosixDisk = PosixDisk()
            // The file was just written to the data directory's disk, which cannot be trusted then.
            let backend: SnapshotBackend = try SnapshotBackend(path: own, disk: disk, ending: .any)
            {
                log.critical("the member failed", metadata: ["reason": "\($0)"])
                exit(1)
            }
            _ = try EtcdSnapshot.export(backend, to: path, disk: disk)
        }
    }
}

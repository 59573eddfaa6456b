internal import EtcdServer
internal import EtcdSnapshots
internal import Glibc
internal import Logging
internal import Storage

extension StoreNode {
    /// Gives the member what `--snapshot-format etcd` needs from the subject Backup.
    func allowEtcdSnapshots(_ log: Logger) {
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

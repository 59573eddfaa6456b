internal import Glibc
internal import HostSystem
internal import MachineChecks

/// Checks each file system that the node writes to. Every call blocks.
enum DiskCheck {
    /// O_TMPFILE without O_DIRECTORY, which Glibc hides. Such a file leaves nothing behind.
    private static let unnamed: Int32 = 0o20_000_000

    struct Disk: Sendable {
        let path: String
        let problem: MachineProblem?
        let usage: DiskForecast.Usage?
    }

    /// - Parameter writes: whether to write and sync a block too, which wears flash memory.
    static func disks(nodeDirectory: String, others: [String], writes: Bool) -> [Disk] {
        let inside: [String] = HostFiles.names(in: nodeDirectory).sorted().map {
            nodeDirectory + "/" + $0
        }
        var devices: Set<dev_t> = []
        return ([nodeDirectory] + inside + others).compactMap { path in
            guard let status = HostFiles.status(path), status.st_mode.kind == S_IFDIR,
                devices.insert(status.st_dev).inserted
            else { return nil }
            return Disk(
                path: path,
                problem: problem(at: path, writes: writes).map {
                    MachineProblem(.disk, "the disk of \(path) \($0)")
                },
                usage: NodePressure.fileSystem(of: path).map {
                    DiskForecast.Usage(
                        usedBytes: Int64($0.f_blocks - min($0.f_bfree, $0.f_blocks))
                            * Int64($0.f_frsize),
                        freeBytes: Int64($0.f_bavail) * Int64($0.f_frsize))
                })
        }
    }

    private static func problem(at path: String, writes: Bool) -> String? {
        if let facts = NodePressure.fileSystem(of: path) {
            if facts.f_flag & UInt(ST_RDONLY) != 0 {
                return "is read-only. See dmesg for the cause, then repair and remount it"
            }
            if facts.f_bavail == 0 { return "is full. Free space there" }
            // A file system without a fixed number of inodes reports none.
            if facts.f_files > 0, facts.f_favail <= min(facts.f_files / 100, 1_000) {
                return
                    "is out of inodes. Delete files; to find them, run: du --inodes -x -d2 \(path)"
            }
        }
        guard writes else { return nil }
        do throws(HostFailure) {
            let file: Descriptor = try HostFiles.open(
                path, unnamed | O_DIRECTORY | O_WRONLY | O_DSYNC)
            try HostFiles.write([0], to: file.number, path: path)
            return withExtendedLifetime(file) { nil }
        } catch {
            guard error.code != EOPNOTSUPP else { return nil }
            return "takes no writes: \(HostCalls.words(error.code)). See dmesg for the cause"
        }
    }
}

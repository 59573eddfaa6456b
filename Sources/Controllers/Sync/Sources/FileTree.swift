internal import CProcess
internal import Glibc
internal import HostSystem
internal import Primitives
internal import SyncPlanning

/// Reads an untrusted directory. Paths are relative to it, and a link that leaves it is refused.
///
/// SAFETY: the path lives for the duration of the call.
struct FileTree {
    let root: String
    /// For an administrator's own directory, whose links may lead anywhere.
    var isTrusted: Bool = false

    /// Nil if nothing is there.
    func status(_ path: String) throws -> stat? {
        if isTrusted { return HostFiles.status(root + "/" + path) }
        let directory: Descriptor = try HostFiles.open(root, O_RDONLY | O_DIRECTORY)
        defer { withExtendedLifetime(directory) {} }
        let number: Int32 = unsafe keelson_open_beneath(directory.number, "./" + path)
        guard number >= 0 else {
            if errno == ENOENT || errno == ENOTDIR { return nil }
            throw SyncFailure.invalid(
                "\(path): "
                    + (errno == EXDEV
                        ? "a symbolic link leaves the source" : HostCalls.words(errno)))
        }
        defer { close(number) }
        return HostFiles.status(of: number)
    }

    func read(_ path: String) throws -> Bytes {
        guard let status = try status(path), status.st_mode.kind == S_IFREG else {
            throw SyncFailure.invalid("\(path): no such file")
        }
        guard status.st_size <= SourceLimits.renderedBytes else {
            throw SyncFailure.invalid(
                "\(path) is larger than \(SourceLimits.renderedBytes >> 20) MiB")
        }
        return try HostFiles.read(root + "/" + path, bytesMax: SourceLimits.renderedBytes)
    }

    /// The files at and below a path, sorted.
    /// - Parameters:
    ///   - isSkipped: leaves out a file or a whole directory.
    ///   - isUnit: makes a directory one entry of the result.
    func files(
        in start: String, skipping isSkipped: (String) -> Bool,
        isUnit: (String) throws -> Bool = { _ in false }
    ) throws -> [String] {
        var pending: [String] = [
            BytePath(start).components.filter { $0 != "." }.joined(separator: "/")
        ]
        var found: [String] = []
        var count: Int = 0
        while let path = pending.popLast() {
            // Leaving it out would prune its objects.
            guard let kind = try status(path)?.st_mode.kind else {
                throw SyncFailure.invalid("\(path): no such file or directory")
            }
            guard kind == S_IFDIR, try !isUnit(path) else {
                found.append(path)
                continue
            }
            let entries: [DirectoryEntry] = try DirectoryEntry.all(
                in: HostFiles.open(root + "/" + path, O_RDONLY | O_DIRECTORY), at: path)
            count += entries.count
            guard count <= SourceLimits.files else {
                throw SyncFailure.invalid("the source has more than \(SourceLimits.files) files")
            }
            pending += entries.map { path.isEmpty ? $0.text : path + "/" + $0.text }.filter {
                !isSkipped($0)
            }
        }
        return found.sorted()
    }

    func has(_ names: [String], in path: String) throws -> Bool {
        try first(of: names, in: path) != nil
    }

    /// The path of the first of some files that a directory has.
    func first(of names: [String], in path: String) throws -> String? {
        guard try status(path)?.st_mode.kind == S_IFDIR else { return nil }
        return try names.map { path.isEmpty ? $0 : path + "/" + $0 }.first { try status($0) != nil }
    }

    func kustomization(in path: String) throws -> String? {
        try first(of: ["kustomization.yaml", "kustomization.yml", "Kustomization"], in: path)
    }

    func isChart(_ path: String) throws -> Bool {
        try kustomization(in: path) == nil && has(["Chart.yaml"], in: path)
    }

    /// The kustomizations, charts and other files at and below a path.
    func units(in path: String) throws -> [String] {
        try files(in: path, skipping: Self.isHidden) {
            try kustomization(in: $0) != nil || isChart($0)
        }
    }

    /// The absolute path of a place that is about to be written, once it is known to be inside the tree.
    func writable(_ path: String) throws -> String {
        _ = try status(path)
        try HostFiles.makeFolder(BytePath(root + "/" + path).directory)
        return root + "/" + path
    }

    /// Whether a process has the file open for writing. The kernel grants no read lease then.
    func isBeingWritten(_ path: String) -> Bool {
        guard let file = try? HostFiles.open(root + "/" + path, O_RDONLY | O_NONBLOCK) else {
            return false
        }
        defer { withExtendedLifetime(file) {} }
        let (setSignal, setLease): (Int32, Int32) = (10, 1_024)
        // A writer that comes meanwhile is announced by a signal, and this one does no harm.
        guard fcntl(file.number, setSignal, SIGURG) == 0 else { return false }
        guard fcntl(file.number, setLease, F_RDLCK) == 0 else {
            return errno == EAGAIN && !isRemote
        }
        _ = fcntl(file.number, setLease, F_UNLCK)
        return false
    }

    /// NFS and SMB refuse leases for other reasons too.
    private var isRemote: Bool {
        (HostFiles.text("/proc/self/mounts") ?? "").split(separator: "\n").map {
            $0.split(separator: " ")
        }.contains {
            $0.count > 2 && ["nfs", "cifs", "smb"].contains(where: $0[2].hasPrefix)
                && BytePath(root).isWithin(String($0[1]))
        }
    }

    static func isHidden(_ path: String) -> Bool {
        BytePath(path).name.utf8.first == UInt8(ascii: ".")
    }
}

internal import CProcess
internal import Glibc
internal import HostSystem
internal import Primitives

/// One container from its start to its end, as its shim sees it.
///
/// SAFETY: the strings passed to C are copies that last until the process ends.
struct Supervision {
    private let folder: ContainerFolder
    private let children: Descriptor
    private let main: Int32
    private let startedAt: Int64
    /// The read ends of the container's outputs.
    private let outputs: [Descriptor]
    private let policy: LogPolicy
    private let log: Descriptor

    /// Starts the container and says so.
    init(
        _ folder: ContainerFolder, _ spec: ContainerSpec, children: Descriptor
    ) throws(RuntimeFailure) {
        self.folder = folder
        self.children = children
        policy = spec.log
        let standard: [Descriptor]
        do throws(HostFailure) {
            try folder.sync(sandbox: spec.sandboxID)
            try folder.keepRoomForExit()
            if let parent = BytePath(spec.log.path).parent {
                try HostFiles.makeFolder(parent)
            }
            log = try HostFiles.open(spec.log.path, O_WRONLY | O_APPEND | O_CREAT)
            let pipes = [try Pipe(), try Pipe()]
            for pipe in pipes { try pipe.reader.makeNonBlocking() }
            outputs = pipes.map(\.reader)
            standard = [try HostFiles.open("/dev/null", O_RDONLY)] + pipes.map(\.writer)
        } catch {
            throw .host(error)
        }
        main = try Self.start(spec, folder, standard)
        startedAt = HostClock.now()
    }

    private static func start(
        _ spec: ContainerSpec, _ folder: ContainerFolder, _ standard: [Descriptor]
    ) throws(RuntimeFailure) -> Int32 {
        let path = try ProgramSearch.path(
            of: spec.command.first ?? "", in: spec.environment, from: spec.workingDirectory)
        var start = ProcessStart(
            path: path, arguments: spec.command,
            environment: spec.environment + [ContainerFolder.setting(of: folder.id)],
            standard: standard)
        start.workingDirectory = spec.workingDirectory
        start.parentDeathSignal = SIGKILL
        start.mounts = try Self.mounts(of: spec)
        start.cgroups = try host { () throws(HostFailure) in try folder.groups().doors() }
        start.user = spec.user
        start.group = spec.group
        start.security = spec.security
        start.oomScoreAdjustment = spec.oomScoreAdjustment
        start.namespaces = try spec.openNamespaces()
        return try start.start()
    }

    /// The mounts, each with a place to come from, as containerd makes it, and one to go to.
    private static func mounts(of spec: ContainerSpec) throws(RuntimeFailure) -> [Mount] {
        // An outer mount would hide an inner one that came before it.
        let ordered: [Mount] = spec.effectiveMounts.sorted { $0.targetComponents.count < $1.targetComponents.count }
        for mount in ordered {
            do {
                if HostFiles.status(mount.source) == nil {
                    try HostFiles.makeFolder(mount.source, mode: 0o755)
                }
                if HostFiles.status(mount.target) != nil { continue }
                if HostFiles.isFolder(mount.source) {
                    try HostFiles.makeFolder(mount.target, mode: 0o755)
                } else {
                    try HostFiles.makeFolder(BytePath(mount.target).directory, mode: 0o755)
                    try HostFiles.write(Bytes(), at: mount.target, mode: 0o644)
                }
            } catch {
                throw .start("mount point: \(error)")
            }
        }
        return ordered
    }

    /// Watches over the container until nothing of it is left; then this process runs the program
    /// anew, which calls `finish`.
    func run(program: String, lock: Descriptor) throws(HostFailure) {
        guard let shim = ProcessTable.facts(getpid())?.identity,
            let main = ProcessTable.facts(main)?.identity
        else { throw HostFailure("read", "/proc", ENOENT) }
        try folder.write(
            RunningState(
                bootID: ProcessTable.bootID(), shim: shim, main: main, startedAt: startedAt))
        let paths: [String] = [program, folder.path, policy.path]
        let texts: [UnsafeMutablePointer<CChar>?] = unsafe paths.map { unsafe strdup($0) }
        var container = unsafe keelson_shim(
            program: texts[0], folder: texts[1], log_path: texts[2],
            log_size_max: Int64(policy.sizeBytesMax), files_max: Int32(clamping: policy.filesMax),
            main: self.main, children: children.number, lock: lock.number, log: log.number,
            outputs: (outputs[0].number, outputs[1].number))
        try HostCalls.check("supervise", folder.path) { unsafe keelson_supervise(&container) }
        withExtendedLifetime((self, lock)) {}
    }

    /// Writes down how a container ended, of which no process is left.
    static func finish(_ folder: ContainerFolder, _ end: ProcessEnd) throws(HostFailure) {
        let groups = folder.groups()
        let exit = ContainerExit(
            code: end.code, signal: end.signal,
            reason: end.code == 0 ? .completed : groups.hasRunOutOfMemory ? .outOfMemory : .error,
            startedAt: folder.runningState()?.startedAt ?? 0, finishedAt: HostClock.now())
        groups.remove()
        try folder.write(exit)
    }
}

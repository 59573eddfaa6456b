internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import NIOCore
internal import NIOPosix
internal import NameService
internal import ResourceModel
internal import ServiceModel

/// The DNS process of the pod network. It serves the `DNSConfiguration` in its directory, so pods
/// resolve names while the server is down. It exits when the settings change or the directory is
/// removed; the node agent starts the next one.
///
/// SAFETY: paths and buffers passed to the C library outlive the calls.
package struct DNSMain {
    /// The hidden first argument of the program that makes it a DNS server.
    package static let verb: String = "dns-server"
    /// The process locks this file, and writes its ID to it once it listens.
    package static let lockName: String = "pid"

    /// The upstream servers change with the network that the machine is on.
    private static let resolvConfMilliseconds: Int32 = 10_000

    private let settings: DNSConfiguration.Settings
    private let server: DNSServer
    /// The zone without its Services.
    private var emptyZone: Zone
    private var additionsText: String?
    /// The file that is followed. While it is open, no other can have its inode.
    private var file: (descriptor: Int32, inode: ino_t) = (-1, 0)
    /// What was read behind its last whole line.
    private var rest: [UInt8] = []

    private struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    /// Runs the DNS server if the program's arguments ask for one; then it does not return.
    package static func runIfAsked(_ arguments: [String]) {
        guard arguments.count == 3, arguments[1] == verb else { return }
        do {
            try run(in: arguments[2])
            exit(0)
        } catch {
            LogQueue.standardError.append("keelson dns-server: \(error)\n")
            exit(1)
        }
    }

    /// The process that serves a directory, if it runs another binary than the caller.
    package static func predecessor(in directory: String) -> Int32? {
        GatewayProcess.holder(directory: directory).flatMap {
            HostFiles.link("/proc/\($0)/exe") == HostFiles.link("/proc/self/exe") ? nil : $0
        }
    }

    private static func run(in directory: String) throws {
        _ = signal(SIGPIPE, SIG_IGN)
        guard unsafe chdir(directory) == 0 else {
            throw IOError(errnoCode: errno, reason: directory)
        }
        let predecessor: Int32? = predecessor(in: ".")
        let lock: Int32 = unsafe open(lockName, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard lock >= 0 else { throw IOError(errnoCode: errno, reason: lockName) }
        // Another process serves this directory.
        guard predecessor != nil || lockf(lock, F_TLOCK, 0) == 0 else { return }
        let changes: Int32 = inotify_init1(Int32(O_CLOEXEC | O_NONBLOCK))
        let isWatching: Bool =
            unsafe inotify_add_watch(changes, ".", UInt32(IN_MOVED_TO | IN_DELETE | IN_MODIFY)) >= 0
        var process: DNSMain = try DNSMain()
        guard try process.reload() else { return }
        if let predecessor {
            try process.takeOver(from: predecessor, lock: lock)
        } else {
            try process.listen()
        }
        _ = ftruncate(lock, 0)
        let pid: String = "\(getpid())\n"
        _ = unsafe write(lock, pid, pid.utf8.count)
        var events: [UInt8] = [UInt8](repeating: 0, count: 4_096)
        repeat {
            // A machine that is out of inotify instances is polled.
            var watched: pollfd = pollfd(
                fd: isWatching ? changes : -1, events: Int16(POLLIN), revents: 0)
            _ = unsafe poll(&watched, 1, isWatching ? resolvConfMilliseconds : 500)
            while unsafe read(changes, &events, 4_096) > 0 {}
        } while try process.reload()
    }

    private func listen() throws {
        _ = try server.bind(host: settings.host, port: settings.port).wait()
    }

    /// Listens beside the predecessor before it ends that, since a query to a closed port fails at once.
    /// One of version 0.3.0 does not share its port.
    private func takeOver(from predecessor: Int32, lock: Int32) throws {
        var isListening: Bool = (try? listen()) != nil
        kill(predecessor, SIGKILL)
        for _ in 0..<5_000 {
            isListening = isListening || (try? listen()) != nil
            if isListening, lockf(lock, F_TLOCK, 0) == 0 { return }
            usleep(1_000)
        }
        throw Failure(description: "cannot take the place of process \(predecessor)")
    }

    private init() throws {
        let contents: Data? = FileManager.default.contents(atPath: DNSConfiguration.fileName)
        guard let first = contents?.prefix(while: { $0 != UInt8(ascii: "\n") }) else {
            throw Failure(description: "\(DNSConfiguration.fileName) is missing")
        }
        settings = try JSONDecoder().decode(DNSConfiguration.Settings.self, from: Data(first))
        guard let address = IPv4Address(settings.serverAddress),
            let domain = DNSName("cluster.local")
        else { throw Failure(description: "invalid address \(settings.serverAddress)") }
        emptyZone = try Zone(
            domain: domain, serverAddress: address,
            reverseRanges: settings.reverseRanges.compactMap { IPv4Range(cidr: $0) })
        server = DNSServer(
            loop: MultiThreadedEventLoopGroup(numberOfThreads: 1).next(), zone: emptyZone,
            sharesPort: true)
    }

    /// The whole lines that the file has gained.
    private mutating func newLines() -> ArraySlice<ArraySlice<UInt8>> {
        var piece: [UInt8] = [UInt8](repeating: 0, count: 16 << 10)
        while case let count = unsafe read(file.descriptor, &piece, 16 << 10), count > 0 {
            rest += piece[..<count]
        }
        let lines: [ArraySlice<UInt8>] = rest.split(
            separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        rest = Array(lines[lines.count - 1])
        return lines.dropLast()
    }

    private mutating func reloadAdditions() {
        let text: String? = HostFiles.text(DNSConfiguration.additionsName)
        guard exchange(&additionsText, with: text) != text else { return }
        // After a power cut the node agent writes the file again before it starts this process.
        let additions = DNSAdditions(try? JSON(parsing: text ?? ""))
        emptyZone.replaceAddedRecords(with: additions)
        server.use(additions)
    }

    /// - Returns: false if the process should exit.
    private mutating func reload() throws -> Bool {
        let decoder: JSONDecoder = JSONDecoder()
        let latest: Int32 = unsafe open(DNSConfiguration.fileName, O_RDONLY | O_CLOEXEC)
        var status: stat = stat()
        guard latest >= 0, unsafe fstat(latest, &status) == 0 else { return false }
        let isNew: Bool = file.descriptor < 0 || status.st_ino != file.inode
        close(isNew ? file.descriptor : latest)
        if isNew { (file, rest) = ((latest, status.st_ino), []) }
        var lines: ArraySlice<ArraySlice<UInt8>> = newLines()
        if isNew {
            guard let first = lines.popFirst(),
                try decoder.decode(DNSConfiguration.Settings.self, from: Data(first)) == settings
            else { return false }
        }
        let entries: [DNSEntry] = try lines.map {
            try decoder.decode(DNSEntry.self, from: Data($0))
        }
        reloadAdditions()
        func apply(to zone: inout Zone) {
            for entry in entries {
                let service: ServiceRecord = entry.record
                zone.remove(service.key)
                // The node agent logs a Service whose name DNS cannot hold.
                if entry.isRemoved != true { try? zone.replace(service) }
            }
        }
        if isNew {
            var zone: Zone = emptyZone
            apply(to: &zone)
            server.serve(zone)
        } else {
            server.change(apply)
        }
        server.forward(
            to: DNSServer.upstreams(inFile: settings.resolvConf, except: emptyZone.serverAddress))
        return true
    }
}

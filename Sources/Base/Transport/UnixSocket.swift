internal import Glibc
internal import NIOCore
internal import NIOPosix
internal import Primitives

/// Unix domain sockets at paths of any length.
///
/// SAFETY: the C functions read paths and addresses that outlive the calls.
enum UnixSocket {
    /// The room for a path in `sockaddr_un`, without its terminator.
    private static let pathBytesMax: Int = 107

    /// An address for `path`, valid until `release` is called. A long path is reached through a
    /// descriptor of its directory.
    private static func address(_ path: String) throws -> (SocketAddress, release: () -> Void) {
        guard path.utf8.count > pathBytesMax, BytePath(path).hasSlash else {
            return (try SocketAddress(unixDomainSocketPath: path), {})
        }
        let directory: Int32 = unsafe open(BytePath(path).directory, O_DIRECTORY | O_CLOEXEC)
        guard directory >= 0 else { throw IOError(errnoCode: errno, reason: "open") }
        do {
            let short: String = "/proc/self/fd/\(directory)/\(BytePath(path).name)"
            return (try SocketAddress(unixDomainSocketPath: short), { close(directory) })
        } catch {
            close(directory)
            throw error
        }
    }

    /// Listens at `path`. A socket file that nothing listens on is replaced; any other file stays.
    static func bind(
        _ bootstrap: ServerBootstrap, path: String, isPrivate: Bool, loop: any EventLoop
    ) -> EventLoopFuture<any Channel> {
        do {
            return bootstrap.withBoundSocket(try boundDescriptor(path, isPrivate: isPrivate))
        } catch {
            return loop.makeFailedFuture(error)
        }
    }

    static func connect(
        _ bootstrap: ClientBootstrap, path: String, loop: any EventLoop
    ) -> EventLoopFuture<any Channel> {
        do {
            let (target, release): (SocketAddress, () -> Void) = try address(path)
            let box: UncheckedBox<() -> Void> = UncheckedBox(release)
            return bootstrap.connect(to: target).always { _ in box.value() }
        } catch {
            return loop.makeFailedFuture(error)
        }
    }

    static func remove(_ path: String) {
        unsafe unlink(path)
    }

    private static func makeDescriptor() throws -> Int32 {
        let kind: Int32 = Int32(
            SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
        let descriptor: Int32 = socket(AF_UNIX, kind, 0)
        guard descriptor >= 0 else { throw IOError(errnoCode: errno, reason: "socket") }
        return descriptor
    }

    private static func boundDescriptor(_ path: String, isPrivate: Bool) throws -> Int32 {
        let (target, release): (SocketAddress, () -> Void) = try address(path)
        defer { release() }
        if try isStale(path, target) { remove(path) }
        let descriptor: Int32 = try makeDescriptor()
        // Linux gives the file the mode of the unbound socket, so it is never more open than that.
        let isBound: Bool =
            unsafe (!isPrivate || fchmod(descriptor, 0o600) == 0)
            && target.withSockAddr { unsafe Glibc.bind(descriptor, $0, socklen_t($1)) } == 0
        guard isBound else {
            let code: Int32 = errno
            close(descriptor)
            throw IOError(errnoCode: code, reason: "bind")
        }
        return descriptor
    }

    private static func isStale(_ path: String, _ target: SocketAddress) throws -> Bool {
        var facts: stat = stat()
        guard unsafe lstat(path, &facts) == 0, facts.st_mode & S_IFMT == S_IFSOCK else {
            return false
        }
        let probe: Int32 = try makeDescriptor()
        defer { close(probe) }
        return unsafe target.withSockAddr {
            unsafe Glibc.connect(probe, $0, socklen_t($1)) != 0 && errno == ECONNREFUSED
        }
    }
}

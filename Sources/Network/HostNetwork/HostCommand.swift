internal import CSpawn
internal import Dispatch
internal import FoundationEssentials
internal import Glibc

// SAFETY: C strings are duplicated for the duration of posix_spawn and freed afterwards; buffers
// passed to read and write are Swift arrays of the stated length.

package struct HostNetworkError: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) {
        self.description = description
    }
}

/// Runs the machine's programs.
package enum HostCommand {
    /// An ordinary user's PATH lacks the sbin directories, and a service may have no PATH.
    package static func find(_ program: String) -> String? {
        let path: String = ProcessInfo.processInfo.environment["PATH"] ?? ""
        return (path + ":/usr/sbin:/usr/bin:/sbin:/bin").split(separator: ":")
            .filter { $0.hasPrefix("/") }.map { "\($0)/\(program)" }
            .first { FileManager.default.isExecutableFile(atPath: $0) }
    }

    /// Runs a program to its end, blocking the thread, and returns its output.
    /// - Throws: if it is missing or fails, with what it wrote to stderr.
    @discardableResult
    package static func run(
        _ arguments: [String], input: String = ""
    ) throws(HostNetworkError) -> String {
        guard let path = find(arguments[0]) else {
            throw HostNetworkError("\(arguments[0]) is not installed")
        }
        // Files rather than pipes: neither side can block on the other.
        let files: [Int32] = (0..<3).map { _ in memoryFile("keelson", closeOnExec) }
        defer { for file in files where file >= 0 { close(file) } }
        let bytes: [UInt8] = Array(input.utf8)
        guard !files.contains(-1), unsafe pwrite(files[0], bytes, bytes.count, 0) == bytes.count
        else { throw HostNetworkError("cannot run \(arguments[0]): \(describe(errno))") }
        let process: pid_t = try spawn(path, arguments, standard: files)
        var status: Int32 = 0
        while unsafe waitpid(process, &status, 0) < 0, errno == EINTR {}
        guard status == 0 else {
            let reason: Substring = contents(of: files[2]).split(separator: "\n").first ?? "failed"
            throw HostNetworkError("\(arguments.joined(separator: " ")): \(reason)")
        }
        return contents(of: files[1])
    }

    /// Starts a program in a session of its own, with no signal blocked.
    /// - Parameter standard: become its descriptors 0, 1 and 2.
    package static func spawn(
        _ path: String, _ arguments: [String], standard: [Int32]
    ) throws(HostNetworkError) -> Int32 {
        var actions: posix_spawn_file_actions_t = unsafe posix_spawn_file_actions_t()
        var attributes: posix_spawnattr_t = posix_spawnattr_t()
        var noSignals: sigset_t = sigset_t()
        unsafe posix_spawn_file_actions_init(&actions)
        unsafe posix_spawnattr_init(&attributes)
        defer {
            unsafe posix_spawn_file_actions_destroy(&actions)
            unsafe posix_spawnattr_destroy(&attributes)
        }
        for (target, file) in standard.enumerated() {
            unsafe posix_spawn_file_actions_adddup2(&actions, file, Int32(target))
        }
        unsafe keelson_close_other_descriptors(&actions)
        unsafe sigemptyset(&noSignals)
        unsafe posix_spawnattr_setsigmask(&attributes, &noSignals)
        unsafe posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK) | newSession)
        let words: [UnsafeMutablePointer<CChar>?] =
            unsafe arguments.map { unsafe strdup($0) } + [nil]
        defer { for index in arguments.indices { unsafe free(words[index]) } }
        var process: pid_t = 0
        let code: Int32 = unsafe posix_spawn(&process, path, &actions, &attributes, words, environ)
        guard code == 0 else { throw HostNetworkError("cannot run \(path): \(describe(code))") }
        return process
    }

    /// Runs blocking work off the cooperative thread pool.
    package static func offload<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            DispatchQueue.global().async { continuation.resume(with: Result { try work() }) }
        }
    }

    package static func describe(_ code: Int32) -> String {
        unsafe String(cString: strerror(code))
    }

    /// POSIX_SPAWN_SETSID and MFD_CLOEXEC, which Glibc hides without _GNU_SOURCE.
    private static let newSession: Int16 = 0x80
    private static let closeOnExec: UInt32 = 1

    private static func memoryFile(_ name: String, _ flags: UInt32) -> Int32 {
        typealias Create = @convention(c) (UnsafePointer<CChar>, UInt32) -> Int32
        guard let symbol = unsafe dlsym(nil, "memfd_create") else { return -1 }
        return unsafe unsafeBitCast(symbol, to: Create.self)(name, flags)
    }

    private static func contents(of file: Int32) -> String {
        var bytes: [UInt8] = Array(repeating: 0, count: max(0, Int(lseek(file, 0, SEEK_END))))
        let capacity: Int = bytes.count
        let count: Int = unsafe pread(file, &bytes, capacity, 0)
        return String(decoding: bytes.prefix(max(0, count)), as: UTF8.self)
    }
}

internal import Glibc
internal import HostSystem

// SAFETY: buffers passed to read and write are Swift arrays of the stated length.

package struct HostNetworkError: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) {
        self.description = description
    }
}

/// Runs the machine's programs.
package enum HostCommand {
    /// Runs a program to its end, blocking the thread, and returns its output.
    /// - Throws: if it is missing or fails, with what it wrote to stderr.
    @discardableResult
    package static func run(
        _ arguments: [String], input: String = "", environment: [String]? = nil
    ) throws(HostNetworkError) -> String {
        guard let path = Spawn.find(arguments[0]) else {
            throw HostNetworkError("\(arguments[0]) is not installed")
        }
        // Files rather than pipes: neither side can block on the other.
        let files: [Int32] = (0..<3).map { _ in memoryFile("keelson", closeOnExec) }
        defer { for file in files where file >= 0 { close(file) } }
        let bytes: [UInt8] = Array(input.utf8)
        guard !files.contains(-1), unsafe pwrite(files[0], bytes, bytes.count, 0) == bytes.count
        else { throw HostNetworkError("cannot run \(arguments[0]): \(HostCalls.words(errno))") }
        let process: pid_t
        do {
            var spawn = Spawn(path: path, arguments: arguments, standard: files)
            spawn.environment = environment
            process = try spawn.start()
        } catch {
            throw HostNetworkError("\(error)")
        }
        guard Spawn.wait(for: process) == 0 else {
            let reason: Substring = contents(of: files[2]).split(separator: "\n").first ?? "failed"
            throw HostNetworkError("\(arguments.joined(separator: " ")): \(reason)")
        }
        return contents(of: files[1])
    }

    /// MFD_CLOEXEC, which Glibc hides without _GNU_SOURCE.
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

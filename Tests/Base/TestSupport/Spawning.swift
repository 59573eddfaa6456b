import Foundation

/// A process that one test starts has the descriptors of all other tests until it closes them.
public enum Spawning {
    /// Has `install` create the executable. A file that this process wrote may still be open for
    /// writing in another test's child, and executing it then fails with "Text file busy".
    public static func writeExecutable(_ text: String, to path: String) throws {
        let source = path + ".source"
        try text.write(toFile: source, atomically: false, encoding: .utf8)
        defer { unlink(source) }
        let install = try Process.run(
            URL(filePath: "/usr/bin/install"), arguments: ["-m", "700", source, path])
        install.waitUntilExit()
        guard install.terminationStatus == 0 else { throw CocoaError(.fileWriteUnknown) }
    }

    /// The last file action of every `posix_spawn`. NIO's sockets and Foundation's pipes are not
    /// close-on-exec, so the child would keep other tests' ports bound and their pipes open.
    public static func closeOtherDescriptors(_ actions: inout posix_spawn_file_actions_t) {
        typealias AddCloseFrom = @convention(c) (UnsafeMutableRawPointer, Int32) -> Int32
        // Glibc declares it only with _GNU_SOURCE.
        guard let symbol = dlsym(nil, "posix_spawn_file_actions_addclosefrom_np") else {
            preconditionFailure("the tests need glibc 2.34 or newer")
        }
        let code = withUnsafeMutablePointer(to: &actions) {
            unsafeBitCast(symbol, to: AddCloseFrom.self)(UnsafeMutableRawPointer($0), 3)
        }
        precondition(code == 0)
    }
}

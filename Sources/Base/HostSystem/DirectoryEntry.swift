internal import Glibc

/// A name in a directory that users write to. It need not be UTF-8, so a `String` could not hold it.
///
/// SAFETY: a stream is closed where it was opened, and its entries are copied. A name ends with a
/// zero and outlives each call.
package struct DirectoryEntry {
    private let directory: Descriptor
    private let name: [CChar]

    /// For messages only.
    package var text: String {
        String(decoding: name.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    /// Without `.` and `..`, in no order.
    package static func all(in directory: Descriptor, at path: String) throws(HostFailure)
        -> [DirectoryEntry]
    {
        let number: Int32 = try HostCalls.check("list", path) {
            unsafe openat(directory.number, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        }
        guard let stream = unsafe fdopendir(number) else {
            defer { close(number) }
            throw HostFailure("list", path, errno)
        }
        defer { unsafe closedir(stream) }
        var entries: [DirectoryEntry] = []
        while let entry = unsafe readdir(stream) {
            let name: [CChar] = unsafe withUnsafePointer(to: &entry.pointee.d_name) {
                unsafe $0.withMemoryRebound(to: CChar.self, capacity: 256) {
                    unsafe Array(UnsafeBufferPointer(start: $0, count: strlen($0) + 1))
                }
            }
            if name != [0x2E, 0], name != [0x2E, 0x2E, 0] {
                entries.append(DirectoryEntry(directory: directory, name: name))
            }
        }
        return entries
    }

    /// Follows no symlink.
    /// - Parameter path: names it in an error.
    package func open(_ flags: Int32, as path: String) throws(HostFailure) -> Descriptor {
        Descriptor(
            try HostCalls.check("open", path) {
                unsafe openat(directory.number, name, flags | O_NOFOLLOW | O_CLOEXEC)
            })
    }

    /// - Returns: whether it is gone; else `errno` says why not.
    func unlink(isDirectory: Bool) -> Bool {
        unsafe unlinkat(directory.number, name, isDirectory ? AT_REMOVEDIR : 0) == 0
            || errno == ENOENT
    }

    /// - Parameter newName: nil keeps the name.
    package func move(into other: Descriptor, as newName: String?, path: String) throws(HostFailure)
    {
        let target: [CChar] = newName.map { Array($0.utf8CString) } ?? name
        try HostCalls.check("rename", path) {
            unsafe renameat(directory.number, name, other.number, target)
        }
    }
}

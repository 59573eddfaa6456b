internal import Glibc
internal import HostSystem
package import PodModel
internal import Primitives

/// A folder of files that are replaced all at once, laid out as kubelet does: each name is a link
/// to `..data/NAME`, `..data` a link to the folder with the present files. Whoever opens a file
/// sees the old ones or the new ones, never some of both.
package struct ProjectedFolder: Sendable {
    private static let current = "..data"

    private let path: String

    /// A folder that is made when files are written to it.
    package init(_ path: String) {
        self.path = path
    }

    /// Makes these the files; whether they were not so already.
    @discardableResult
    package func write(_ files: [VolumeFile]) throws(RuntimeFailure) -> Bool {
        for file in files where !isWithin(file.path) {
            throw .invalid("invalid path \"\(file.path)\"")
        }
        return try host { () throws(HostFailure) in try replace(files) }
    }

    private func replace(_ files: [VolumeFile]) throws(HostFailure) -> Bool {
        try HostFiles.makeFolder(path, mode: 0o755)
        let before = HostFiles.link(path + "/" + Self.current)
        if let before, has(files, in: path + "/" + before) {
            try link()
            return false
        }
        let name = freeName()
        let folder = path + "/" + name
        try HostFiles.makeFolder(folder, mode: 0o755)
        for file in files {
            let place = folder + "/" + file.path
            if let parent = BytePath(file.path).parent {
                try HostFiles.makeFolder(folder + "/" + parent, mode: 0o755)
            }
            try HostFiles.write(file.bytes, at: place, mode: mode_t(file.mode))
            // Before the file is published, or a container could not read its renewed token for a moment.
            if geteuid() == 0, file.user != nil || file.group != nil {
                let written: Descriptor = try HostFiles.open(place, O_RDONLY)
                defer { withExtendedLifetime(written) {} }
                try HostCalls.check("chown", place) { fchown(written.number, file.user ?? .max, file.group ?? .max) }
            }
        }
        let draft = path + "/..data_tmp"
        try HostFiles.remove(draft)
        try HostFiles.makeLink(draft, to: name)
        try HostFiles.rename(draft, to: path + "/" + Self.current)
        try link()
        // Folders that an interrupted replacement has left go as well.
        for old in HostFiles.names(in: path) where BytePath(old).starts(with: "..") {
            if old != name && old != Self.current { try HostFiles.removeTree(path + "/" + old) }
        }
        return true
    }

    /// Creates the place at which another volume is mounted inside this one. The runtime cannot,
    /// because it has mounted this volume read-only.
    func makeMountPoint(_ components: [String], isFile: Bool) throws(HostFailure) {
        guard isWithin(components.joined(separator: "/")) else { return }
        var place: String = path
        for (index, name) in components.enumerated() {
            place += "/" + name
            let isDirectory: Bool = HostFiles.isFolder(place)
            // A file of the volume stays, since other containers may read it.
            guard isDirectory || HostFiles.status(place) == nil else { return }
            if isFile, index == components.count - 1 {
                if !isDirectory { try HostFiles.write([], at: place, mode: 0o644) }
                return
            }
            // A mount below `..data` would be lost at the next update.
            if HostFiles.link(place) != nil { try HostFiles.remove(place) }
            try HostFiles.makeFolder(place, mode: 0o755)
            try link()
        }
    }

    /// Makes the names of the folder those of the files. What is not a link is a mount point or
    /// leads to one, and stays: removing it would unmount the inner volume.
    private func link(below components: [String] = []) throws(HostFailure) {
        let directory: String = ([path] + components).joined(separator: "/")
        let data: String = ([Self.current] + components).joined(separator: "/")
        var missing: Set<String> = Set(HostFiles.names(in: path + "/" + data))
        for name in HostFiles.names(in: directory) where !components.isEmpty || !BytePath(name).starts(with: "..") {
            let isWanted: Bool = missing.remove(name) != nil
            if HostFiles.link(directory + "/" + name) != nil {
                if !isWanted { try HostFiles.remove(directory + "/" + name) }
            } else if HostFiles.isFolder(directory + "/" + name) {
                try link(below: components + [name])
            }
        }
        let up: String = String(repeating: "../", count: components.count)
        for name in missing { try HostFiles.makeLink(directory + "/" + name, to: up + data + "/" + name) }
    }

    private func has(_ files: [VolumeFile], in folder: String) -> Bool {
        let present = paths(in: folder, prefix: "")
        guard Set(present) == Set(files.map(\.path)) else { return false }
        return files.allSatisfy { file in
            // What cannot be read is written anew.
            let bytes = try? HostFiles.read(folder + "/" + file.path, bytesMax: .max)
            guard let status = HostFiles.status(folder + "/" + file.path) else { return false }
            return bytes == file.bytes && status.st_mode & 0o777 == mode_t(file.mode)
                && (geteuid() != 0 || status.st_uid == file.user ?? 0)
        }
    }

    private func paths(in folder: String, prefix: String) -> [String] {
        HostFiles.names(in: folder).flatMap { name in
            HostFiles.isFolder(folder + "/" + name)
                ? paths(in: folder + "/" + name, prefix: prefix + name + "/") : [prefix + name]
        }
    }

    private func freeName() -> String {
        var number = 1
        while HostFiles.status(path + "/..\(number)") != nil { number += 1 }
        return "..\(number)"
    }

    private func isWithin(_ path: String) -> Bool {
        let path = BytePath(path)
        return path.segments.allSatisfy { BytePath($0).isFileName } && !path.starts(with: "..")
    }
}

internal import Glibc
internal import HostSystem
internal import Primitives

/// An empty file that says that the folder of a volume was made. It is beside the folder of all
/// volumes, which may be a disk of its own.
enum VolumeMark {
    /// Where the mark of `.../volumes/NAME` is: `.../volumes.made/NAME`.
    static func path(of folder: String) -> String {
        "\(BytePath(folder).parent ?? "").made/\(BytePath(folder).name)"
    }

    /// Leaves the mark of a folder that is there. A power cut must not take the folder alone.
    static func leave(of folder: String) throws(HostFailure) {
        let volumes = BytePath(folder).directory
        let file = try HostFiles.open(volumes, O_RDONLY | O_DIRECTORY)
        try HostCalls.check("fsync", volumes) { fsync(file.number) }
        try HostFiles.makeFolder(volumes + ".made")
        try HostFiles.write([], at: path(of: folder), mode: 0o600)
    }
}

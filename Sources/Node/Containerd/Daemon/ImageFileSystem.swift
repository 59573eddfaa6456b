internal import Glibc
internal import HostSystem
internal import Primitives

/// The file system of a node's images, on which overlayfs keeps each container's writable layer.
package enum ImageFileSystem {
    /// Those that the kernel refuses as an upper layer.
    private static let unfit: Set<Substring> = [
        "overlay", "aufs", "ecryptfs", "nfs", "nfs4", "cifs", "smb3", "9p", "vboxsf", "vfat",
        "exfat",
    ]

    /// Why containerd cannot keep images below a directory, which need not exist; nil if it can.
    package static func obstacle(nodeDirectory: String, settings: ContainerdSettings) -> String? {
        let dropIns: String = settings.dropInDirectory
        let hasOtherSnapshotter: Bool = HostFiles.names(in: dropIns).contains {
            $0.hasSuffix(".toml")
                && HostFiles.text(dropIns + "/" + $0)?.contains("snapshotter") == true
        }
        guard !hasOtherSnapshotter, let device = device(of: nodeDirectory + "/containerd"),
            let mounts = HostFiles.text("/proc/self/mountinfo", bytesMax: .max),
            let type = type(ofDevice: device, in: mounts), unfit.contains(type)
        else { return nil }
        return "\(BytePath(nodeDirectory).directory) is on a file system of type \(type), which "
            + "cannot hold containers' layers: give --data-dir a directory on ext4, XFS or Btrfs. "
            + "In a container, mount a volume there"
    }

    /// `MAJOR:MINOR` of the path, or of its nearest ancestor that exists.
    private static func device(of path: String) -> String? {
        guard let number = HostFiles.status(path)?.st_dev else {
            guard let parent = BytePath(path).parent, !parent.isEmpty else {
                return path == "." ? nil : device(of: ".")
            }
            return device(of: parent)
        }
        return "\(number >> 8 & 0xFFF):\(number & 0xFF | number >> 12 & 0xFFF00)"
    }

    /// In a line of mountinfo the device is the third field, and the type follows a hyphen.
    private static func type(ofDevice device: String, in mounts: String) -> Substring? {
        mounts.split(separator: "\n").lazy.map { $0.split(separator: " ") }
            .first { $0.count > 2 && $0[2] == device }?.drop { $0 != "-" }.dropFirst().first
    }
}

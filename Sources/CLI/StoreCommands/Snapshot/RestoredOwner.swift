internal import FoundationEssentials
internal import Glibc

/// Root restores into the directory of a service that runs as another user.
enum RestoredOwner {
    /// Gives a directory inside the data directory, and its files, the owner and group of that.
    static func adopt(_ member: String, in directory: String) throws {
        let files: FileManager = .default
        let attributes: [FileAttributeKey: Any] = try files.attributesOfItem(
            atPath: directory + "/.")
        guard geteuid() == 0, let user = attributes[.ownerAccountID] as? UInt, user != 0,
            let group = attributes[.groupOwnerAccountID] as? UInt
        else { return }
        // The directory last: until then its new owner cannot put symlinks into it.
        let inside: [String] = try files.subpathsOfDirectory(atPath: member).sorted(by: >)
        for path in inside.map({ member + "/" + $0 }) + [member] {
            try files.setAttributes(
                [.ownerAccountID: user, .groupOwnerAccountID: group], ofItemAtPath: path)
        }
    }
}

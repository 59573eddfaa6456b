internal import HostSystem

/// The folders that an agent keeps for pods, and the logs in them.
package enum PodFolders {
    /// Removes a container's log with the files that were put aside; one that was never written is
    /// fine.
    package static func removeLog(_ log: LogPolicy) throws(RuntimeFailure) {
        try host { () throws(HostFailure) in
            for number in 1..<max(2, log.filesMax) {
                try HostFiles.remove("\(log.path).\(number)")
            }
            try HostFiles.remove(log.path)
        }
    }

    /// The paths of what a folder holds for pods of other uids than these. Each name in it is a
    /// pod's uid or ends in it, as in `NAMESPACE_NAME_UID`.
    package static func strangers(in path: String, besides uids: Set<String>) -> [String] {
        HostFiles.names(in: path).filter { name in
            !uids.contains(name.split(separator: "_").last.map(String.init) ?? name)
        }.map { path + "/" + $0 }
    }

    /// Removes a folder with all that is in it, following no link; one that is not there is fine.
    package static func remove(_ path: String) throws(RuntimeFailure) {
        try host { () throws(HostFailure) in
            // What is mounted in it is not the pod's to remove.
            try HostMounts.detachAll(below: path)
            try HostFiles.removeTree(path)
        }
    }
}

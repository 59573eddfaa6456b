internal import Environment
internal import Storage

extension StoreSettings {
    /// Makes those checks of a start that only read, and that a running member does not disturb.
    /// - Returns: whether the data directory has a member.
    package func checkData() throws -> Bool {
        let folder = DataDirectory(disk: PosixDisk(), root: effectiveDataDirectory)
        guard !folder.isRemoved else { throw StartError.removed }
        if !forcesNewCluster { try folder.refuseDiverged() }
        _ = try Credentials(auth)
        return try folder.readRecord() != nil
    }
}

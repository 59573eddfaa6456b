internal import BackupCatalog
internal import BackupPlan
internal import VolumeProtocol

extension VolumeArchive {
    func safetyMarks(of claim: ClaimIdentity) throws -> SafetyMarks {
        SafetyMarks(
            files: try storage.list("\(claim.repository)/\(SafetyMarks.directory)").map(\.name))
    }

    func mark(_ milliseconds: Int64, of claim: ClaimIdentity, as role: SafetyMark.Role) throws {
        let marks: SafetyMarks = try safetyMarks(of: claim)
        guard let file = marks.file(marking: milliseconds, as: role) else { return }
        let directory: String = "\(claim.repository)/\(SafetyMarks.directory)/"
        try writeMark("\(SafetyMarks.directory)/\(file)", in: claim.repository)
        for stale in marks.stale(before: try backups(of: claim).first?.milliseconds ?? 0) {
            _ = try storage.remove(directory + stale)
        }
    }
}

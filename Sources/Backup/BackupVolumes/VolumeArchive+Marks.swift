internal import BackupCatalog
internal import BackupPlan
internal import VolumeProtocol

extension VolumeArchive {
    func safetyMarks(of claim: ClaimIdentity) throws -> [SafetyMark] {
        try storage.list(claim.repository + "/safety").compactMap { SafetyMark(name: $0.name) }
    }

    func mark(_ milliseconds: Int64, of claim: ClaimIdentity, as role: SafetyMark.Role) throws {
        let marks: [SafetyMark] = try safetyMarks(of: claim)
        guard let new = SafetyMark(role, at: milliseconds, after: marks) else { return }
        try storage.write("\(claim.repository)/safety/\(new.name)", [])
        let oldest: Int64 = try backups(of: claim).first?.milliseconds ?? 0
        for mark in marks where mark.backup < oldest {
            _ = try storage.remove("\(claim.repository)/safety/\(mark.name)")
        }
    }
}

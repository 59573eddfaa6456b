import Foundation
import Messages
import Primitives
import ResourceModel
import Testing
import VolumeProtocol

@testable import BackupPlan
@testable import BackupScheduling
@testable import BackupVolumes
@testable import VolumeData

/// Each late write is what a server leaves that stalls during a request, while the node goes on with another.
@Suite final class RepositoryCreationTests {
    enum LateWrite: CaseIterable {
        case password, config, secondKey, removedKey
    }

    private let directory = NSTemporaryDirectory() + "keelson-volumes-\(UUID())"
    private let claim: ClaimIdentity
    private let archive: VolumeArchive

    init() throws {
        try FileManager.default.createDirectory(
            atPath: directory, withIntermediateDirectories: true)
        claim = try #require(ClaimIdentity(parsing: "default/data/uid"))
        let location = VolumeLocation(
            settings: try ResolvedBackupPolicy(BackupPolicy(location: directory), secret: nil),
            directory: "volumes")
        archive = VolumeArchive(storage: try openVolumeStorage(location), location: location)
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    /// Does what the server and the node do before a backup.
    @discardableResult
    private func open() throws -> (password: String, isNew: Bool) {
        _ = try archive.repair(claim)
        let password = try archive.preparedPassword(of: claim, cluster: "c", namespaceUID: "n")
        guard try !archive.isInitialized(claim) else { return (password, false) }
        #expect(try archive.files(in: claim.repository).isEmpty)
        for file in try NewRepository.files(password: password) { try write(file) }
        return (password, true)
    }

    private func write(_ file: (name: String, content: Bytes)) throws {
        try archive.storage.write("\(claim.repository)/\(file.name)", file.content)
    }

    private func commit(at seconds: Int64 = 1) throws {
        let snapshot = String(repeating: "\(seconds)", count: 64)
        try write(("snapshots/" + snapshot, [1]))
        _ = try archive.commit(
            VolumeBackup(milliseconds: seconds * 1_000, snapshot: snapshot, bytes: 1, dataBytes: 1),
            of: claim, isRepaired: false, mayExpire: false, mayPrune: false)
    }

    private func land(_ late: LateWrite, password: String) throws {
        let other = try NewRepository.files(password: password)
        switch late {
        case .password:
            let record = StoredV1.RepositoryRecord(
                claim: claim.description, cluster: "c", namespaceUID: "n", password: "late")
            try archive.save(record.json, as: "claims/" + claim.repository)
        case .secondKey: try write(other[0])
        case .config: try write(other[1])
        case .removedKey:
            for key in try archive.storage.list(claim.repository + "/keys") {
                try archive.storage.discard("\(claim.repository)/keys/\(key.name)")
            }
        }
    }

    @Test func `an interrupted first backup keeps what it has uploaded`() throws {
        let first = try open()
        try write(("index/part", [1]))
        #expect(try open() == (first.password, false))
        #expect(try archive.files(in: claim.repository).contains("index/part"))
    }

    @Test(arguments: LateWrite.allCases)
    func `a first backup that cannot be opened is refused, and the next begins again`(
        late: LateWrite
    ) throws {
        try land(late, password: open().password)
        #expect(throws: VolumeError.self) { try commit() }
        #expect(try archive.backups(of: claim).isEmpty)
        #expect(try open().isNew)
        try commit()
        #expect(try archive.backups(of: claim).count == 1)
    }

    @Test(arguments: [false, true])
    func `the password of existing backups comes back`(duringBackup: Bool) throws {
        let password = try open().password
        try commit()
        try land(.password, password: password)
        if duringBackup { try commit(at: 2) }
        #expect(try open() == (password, false))
        #expect(try archive.access(to: claim).password == password)
    }

    @Test func `a repository with a backup is never created again`() throws {
        let password = try open().password
        try commit()
        try archive.storage.discard(claim.repository + "/inventory")
        try land(.password, password: password)
        #expect(try !open().isNew)
        #expect(try archive.backups(of: claim).count == 1)
    }

    @Test func `a key with the parameters of restic init is left alone`() throws {
        let key: JSON = ["kdf": "scrypt", "N": 32_768, "r": 8, "p": 5, "salt": "", "data": ""]
        #expect(try NewRepository.opens(keys: [key.encoded], config: [], password: "any"))
    }
}

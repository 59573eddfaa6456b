import BackupPlan
import BackupRestore
import Messages
import Primitives
import ResourceModel
import Testing

@Suite struct RestoreEngineTests {
    /// It lacks one object, and logs what it is asked to do.
    final class Destination: RestoreDestination {
        let name = ObjectName(kind: "configmaps", namespace: "shop", name: "settings")
        var volumes: [KeelsonV1.RestoredVolume] = []
        var losesWrites = false
        var steps: [String] = []

        func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) {
            report(RestoreRecord(name, steps.contains("write") && !losesWrites ? .same : .create))
            if pass == .write { steps.append("write") }
        }

        func read(_ names: [ObjectName]) -> [ObjectName: Bytes?] { [:] }

        func backUp(_ claim: ObjectName, isRestorePoint: Bool) throws -> String? {
            throw BackupError(description: "the bucket is away")
        }

        func restore(allowsDataLoss: Bool = false) async throws -> [RestoreEngine.Finding] {
            var engine = RestoreEngine(self)
            engine.allowsDataLoss = allowsDataLoss
            _ = try await engine.plan(validatesAll: false)
            return try await engine.execute(
                save: { _ in steps.append("save") }, report: { _ in }, settle: { _ in }
            ).findings
        }
    }

    @Test(arguments: [false, true])
    func `the restore point precedes the writes, which are read back`(losesWrites: Bool)
        async throws
    {
        let destination = Destination()
        destination.losesWrites = losesWrites
        let failures = try await destination.restore().filter(\.isFailure).map(\.text)
        #expect(failures == (losesWrites ? ["is missing after the restore"] : []))
        #expect(destination.steps == ["save", "write"])
    }

    @Test func `a volume that cannot be backed up is overwritten only with the flag`() async throws
    {
        let destination = Destination()
        destination.volumes = [.init(namespace: "shop", name: "data", overwrites: true)]
        await #expect(throws: BackupError.self) { try await destination.restore() }
        #expect(destination.steps == [])
        let findings = try await destination.restore(allowsDataLoss: true)
        #expect(findings.map(\.name.name) == ["data"])
        #expect(destination.steps == ["save", "write"])
    }
}

internal import BackupPlan
internal import BackupScheduling
internal import BackupVolumes
internal import Messages
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Restores objects into a running store, and has the data of their claims follow.
struct StoreRestoreRun {
    private struct Pause: Error {
        let last: String
    }

    private static let attemptsMax: Int = 5

    private let source: any SavedObjects
    private var selection: RestoreSelection
    private let store: any KeyValueClient
    private let isDryRun: Bool
    /// By kind and namespace, the size of the largest value that the store has validated.
    private var validatedBytes: [ObjectName: Int] = [:]
    var volumes: VolumeRestores
    /// Whether an object that changes between its plan and its write is planned again.
    var retries: (ObjectName) -> Bool = \.isNamespaceDefault
    /// Called before each step, also in a dry run. It may change the step, or refuse it by throwing.
    var review: (inout RestoreStep) async throws -> Void = { _ in }

    init(
        _ source: any SavedObjects, _ selection: RestoreSelection, store: any KeyValueClient,
        overwritesVolumes: Bool, isDryRun: Bool, named: KeelsonV1.Snapshot? = nil
    ) {
        (self.source, self.selection, self.store) = (source, selection.resolved(in: source), store)
        self.isDryRun = isDryRun
        volumes = VolumeRestores(
            store: store, moment: selection.moment, named: named, overwrites: overwritesVolumes,
            isDryRun: isDryRun)
    }

    /// - Parameter last: what an earlier run has returned.
    /// - Returns: nil if all is done; otherwise it has paused at the deadline.
    @discardableResult
    mutating func run(
        after last: String? = nil, until deadline: ContinuousClock.Instant? = nil,
        report: (RestoreRecord) -> Void
    ) async throws -> String? {
        selection.policySecret = try await store.document(BackupPolicy.key).value
            .flatMap { BackupPolicy($0).secretName }
        let plan: RestorePlan = RestorePlan(source, selection, client: store)
        do {
            try await plan.forEachStep(after: last) { planned in
                var step: RestoreStep = planned
                try await review(&step)
                let volume: String? = try await volumes.prepare(
                    &step, origin: plan.origin(of: step))
                if isDryRun { try await validate(step) }
                var isDone: Bool = isDryRun ? true : try await plan.perform(step)
                for _ in 1..<Self.attemptsMax where !isDone && retries(step.name) {
                    guard step.action != .tie, let again = try await plan.replanned(step) else {
                        break
                    }
                    step = again
                    try await review(&step)
                    isDone = try await plan.perform(step)
                }
                var record: RestoreRecord = RestoreRecord(step)
                record.volume = volume
                if !isDone { record.error = "changed during the restore and was left as it is" }
                guard step.action != .tie else { return isDone ? () : report(record) }
                report(record)
                // A dependency is not among the next run's objects.
                if let deadline, .now > deadline, selection.wants(step.name) {
                    throw Pause(last: step.name.key)
                }
            }
            return nil
        } catch let pause as Pause {
            return pause.last
        }
    }

    /// Sends the write under a condition that never holds: a store checks permissions, size and quota
    /// first. Each costs a round of consensus, so one stands for the smaller ones beside it, except
    /// among Services, whose addresses count.
    private mutating func validate(_ step: RestoreStep) async throws {
        let group: ObjectName = ObjectName(
            kind: step.name.kind, namespace: step.name.namespace, name: "")
        guard RestoreRecord(step).writes,
            group.kind == "services" || step.value.count > validatedBytes[group] ?? -1
        else { return }
        validatedBytes[group] = step.value.count
        let key: Bytes = Bytes(step.name.key.utf8)
        _ = try await store.transaction(
            TransactionRequest(
                compares: [Compare(KeyRange(key: key), .less, .mod(.zero))],
                success: [.put(PutRequest(key: key, value: step.value))]))
    }
}

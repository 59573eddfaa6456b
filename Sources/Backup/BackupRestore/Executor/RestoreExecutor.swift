internal import BackupCatalog
package import BackupPlan
internal import HostSystem
internal import Messages
internal import Primitives
internal import ResourceModel
package import StoreModel
internal import VolumeProtocol

/// Performs the steps of `RestoreMachine`. Every command that restores into a running cluster runs here.
package final class RestoreExecutor {
    package enum Target {
        case api(any RestoreConnection)
        /// - Parameter hasHistory: whether an undo can read the present state from the cluster's history later.
        case store(any KeyValueClient, hasHistory: Bool)
    }

    private let spec: RestoreSpec
    private let console: RestoreConsole
    private var parts: RestoreParts
    private var machine: RestoreMachine
    private var interrupts: InterruptGuard?

    /// - Returns: the machine in its last state.
    /// - Throws: also if the restore is refused.
    package static func run(_ spec: RestoreSpec, on target: Target, _ console: RestoreConsole)
        async throws -> RestoreMachine
    {
        try await RestoreExecutor(spec, RestoreParts(spec, on: target, console), console).run()
    }

    init(_ spec: RestoreSpec, _ parts: RestoreParts, _ console: RestoreConsole) {
        (self.spec, self.parts, self.console) = (spec, parts, console)
        machine = RestoreMachine(spec.options)
    }

    func run() async throws -> RestoreMachine {
        // It ends the process if a signal has come.
        defer { interrupts?.end() }
        while let step = machine.step {
            if interrupts != nil, InterruptFlag.isRaised, machine.outcome != .interrupted {
                machine.handle(.interrupted)
                continue
            }
            if machine.catchesInterrupts, interrupts == nil, try parts.claims.takesRequests() {
                interrupts = InterruptGuard()
            } else if !machine.catchesInterrupts, machine.outcome != .interrupted {
                interrupts.take()?.end()
            }
            machine.handle(try await perform(step))
        }
        if case .refused(let text) = machine.outcome { throw BackupError(description: text) }
        for (claim, reason) in machine.outcome == .dryRun ? [:] : parts.saved?.missing ?? [:] {
            console.show(.error("\(claim): \(reason)"))
        }
        return machine
    }

    private func perform(_ step: RestoreMachine.Step) async throws -> RestoreMachine.Event {
        switch step {
        case .plan(let validatesAll):
            let records: [RestoreRecord] = try await records(of: .plan(validatesAll: validatesAll))
            try await parts.pruner?.plan(besides: records)
            return .planned(records + (parts.pruner?.records ?? []), volumes: parts.writer.volumes)
        case .review: try review()
        case .confirm: return console.confirm() ? .done : .declined
        case .prepare:
            try await console.prepare()
            // Backups are chosen by the second, and the next ones must not count as those to restore.
            if machine.volumes.contains(where: \.overwrites) {
                try await Task.sleep(for: .seconds(1))
            }
        case .saveVolume(let claim): return await backUp(claim, isRestorePoint: true)
        case .saveRestored(let claim): return await backUp(claim, isRestorePoint: false)
        case .savePoint: try await savePoint()
        case .write: return .wrote(try await write(), volumes: parts.writer.volumes)
        case .wait:
            var wait = RestoreWait(spec, parts, machine, show: console.show)
            await wait.run { self.interrupts != nil && InterruptFlag.isRaised }
        case .converge:
            return .found(
                try await ConvergenceWait.wait(for: machine.written ?? [], in: parts.writer))
        case .readBack:
            return .readBack(
                try await records(of: .readBack),
                survivors: try await parts.pruner?.survivors() ?? [])
        case .cancel(let volumes):
            for volume in volumes {
                console.show(.volumeFailed(ObjectName(claim: volume), reason: await cancel(volume)))
            }
        }
        return .done
    }

    private func records(of pass: RestorePass) async throws -> [RestoreRecord] {
        var records: [RestoreRecord] = []
        try await parts.writer.run(pass) { records.append($0) }
        return records
    }

    private func review() throws {
        if let refusal = parts.saved?.refusal {
            throw BackupError(description: PlainText.line("nothing was changed: \(refusal)"))
        }
        var remarks: [String] = parts.remarks
        if parts.mayLackVolumes, machine.plan.allSatisfy({ $0.volume == nil }) {
            remarks.insert(
                "Only objects are restored: the backup has no volume contents for them.", at: 0)
        }
        try console.review(
            RestoreConsole.Preview(
                records: machine.plan, state: parts.state,
                backups: (parts.writer as? ClaimDataWriter)?.backups ?? [:], remarks: remarks,
                changesAnything: machine.changesAnything))
        if !machine.changesAnything, !spec.options.isDryRun { reportMissingData(machine.plan) }
    }

    /// Elsewhere the plan has said that the backup has no volume contents.
    private func reportMissingData(_ records: [RestoreRecord]) {
        guard parts.history != nil else { return }
        for warning in records.compactMap(\.warning) { console.show(.error(warning)) }
    }

    private func backUp(_ claim: ObjectName, isRestorePoint: Bool) async -> RestoreMachine.Event {
        do {
            return .savedVolume(
                time: try await parts.claims.backUp(
                    claim, isRestorePoint: isRestorePoint, console.show))
        } catch {
            return .volumeNotSaved(reason: parts.describe(error))
        }
    }

    private func savePoint() async throws {
        var point = RestorePoint()
        let touched: [RestoreRecord] = machine.plan.filter { $0.writes && $0.action != .delete }
        let present: [ObjectName: Bytes?] = try await parts.writer.read(
            touched.filter { $0.action != .create }.map(\.name))
        for record in touched {
            if case let value?? = present[record.name] {
                point.objects[record.name] = value
                point.changed.append(record.name)
            } else if record.action == .create || present[record.name] != nil {
                point.created.append(record.name)
            }
        }
        for (name, object) in parts.pruner?.deleted ?? [:] { point.objects[name] = object.encoded }
        point.changed += parts.pruner?.lost ?? []
        point.volumes = machine.savedVolumes
        guard !point.isEmpty else { return }
        try await parts.identify(&point)
        console.show(
            .savedPoint(path: try point.save(beside: parts.pointLocation, keys: spec.keys)))
    }

    private func write() async throws -> [RestoreRecord] {
        var done: [RestoreRecord] = []
        func note(_ record: RestoreRecord) {
            done.append(record)
            console.show(.wrote(record))
        }
        await parts.pruner?.delete(isBeforeWrites: true, report: note)
        try await parts.writer.run(.write, report: note)
        await parts.pruner?.delete(
            isBeforeWrites: false, failed: done.filter { $0.error != nil }.map(\.name), report: note
        )
        console.show(.wroteAll(done))
        reportMissingData(done)
        return done
    }

    /// - Returns: what has become of the volume.
    private func cancel(_ volume: KeelsonV1.RestoredVolume) async -> String {
        do {
            return try await parts.claims.cancel(volume)
                ? VolumeKeys.cancelled
                : "its files are being replaced, or have been. The undo command brings them back"
        } catch {
            return "its restore cannot be cancelled, and goes on: " + parts.describe(error)
        }
    }
}

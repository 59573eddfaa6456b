internal import BackupPlan
package import BackupRestore
package import ClusterAccess
package import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import Messages
internal import NIOCore
package import ResourceModel
internal import Transport

extension Session: RestoreConnection {
    package func describe(_ error: any Error) -> String {
        String(text(error).trimmingPrefix("error: "))
    }

    package func isBuiltIn(_ kind: ResourceKind) -> Bool { ResourceDirectory.isBuiltIn(kind) }

    package func state(ofWorkload object: JSON) -> WorkloadState {
        switch Readiness.progress(object) {
        case .waiting(let text): .waiting(text)
        case .failed(let reason): .failed(reason)
        case .done, .none: .ready
        }
    }
}

extension Session {
    /// Runs asynchronous work that uses this session, and blocks until it ends.
    func perform(_ work: @escaping () async throws -> Void) throws {
        // SAFETY: this thread waits for the task, so what the work captures has one user at a time.
        nonisolated(unsafe) let work: () async throws -> Void = work
        try EventLoops.shared().makeFutureWithTask {
            try await unsafe work()
        }.wait()
    }

    /// Has the executor restore, and prints how the cluster then differs from the backup.
    @discardableResult
    func restore(_ spec: RestoreSpec, _ console: RestoreConsole) throws -> RestoreMachine {
        var result = RestoreMachine(spec.options)
        try perform { result = try await RestoreExecutor.run(spec, on: .api(self), console) }
        for finding in result.findings {
            let text: String = finding.lines.map { PlainText.line($0) }.joined(separator: "\n")
            if finding.isFailure { tell(text) } else { Standard.complain(text) }
        }
        return result
    }

    /// Prints what a restore does with an object, or why it does not.
    func show(_ record: RestoreRecord, isDryRun: Bool) {
        if let error = record.error {
            return tell(PlainText.line("error: \(record.name): \(error)"))
        }
        Standard.say(record.lines(isDryRun: isDryRun).map { PlainText.line($0) })
    }
}

extension ClaimVolume {
    init(_ session: Session, name: String) throws {
        try self.init(session.client, name: name, namespace: session.namespace)
    }

    /// Prints the progress and the outcome of an accepted request.
    func show(
        _ request: String?, acceptsLater: Bool = false,
        takeOver: (() throws -> KeelsonV1.ClaimResponse)? = nil
    ) throws {
        let line = LiveLine(isSaidOnPipes: true)
        let outcome: KeelsonV1.VolumeOutcome = try follow(
            request, acceptsLater: acceptsLater, takeOver: takeOver
        ) { line.show(PlainText.line($0)) }.outcome
        line.end(outcome.error == nil ? "\(label) " + PlainText.line(outcome.message ?? "") : nil)
        if let error = outcome.error { throw CommandFailure(PlainText.line(error)) }
    }
}

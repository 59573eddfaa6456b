internal import Diagnosis
internal import KeelsonObjectModel
internal import Messages
internal import Objects
internal import ResourceModel

/// What must hold before the next machine restarts, and when an upgrade goes back by itself.
extension UpgradePlan {
    /// How long an outage may last after a restart, or the store may be in trouble before the upgrade counts as held.
    static let graceSeconds: Int64 = 60
    /// A background job counts as failing for three minutes after the errors that a restart has caused.
    private static let riskSeconds: Int64 = 240
    private static let pending: String = "Pending"
    package static let canaryPassed: String = "Passed"

    var isCanaryPending: Bool { status.canaryResult == Self.pending && !spec.ignoreStatus }

    /// Notes what is wrong before the first restart, and takes the backup.
    /// - Parameter order: the machines that will restart.
    mutating func takeBaseline(_ order: [Member]) -> Bool {
        guard let health = healthOfStore() else { return false }
        if status.canary.isEmpty, !spec.ignoreStatus,
            let first = order.first(where: { $0.machine.release?.programFiles.isEmpty == false })
        {
            guard let failure = testPodFailure(on: first.name) else { return false }
            // A test that fails under the old release says nothing about the new one.
            (status.canary, status.canaryResult) = (
                first.name, failure.isEmpty ? Self.pending : failure
            )
        }
        // What a drain or a rollout has set in motion must not be blamed on the release.
        if let pod = health.impending.first?.pods.first, !spec.ignoreStatus,
            now.seconds(since: waitingSince(for: "pods")) < Self.graceSeconds
        {
            wait(for: "pods", "waiting for \(pod.shortName) to start or stop", heldAfter: .max)
            return false
        }
        guard spec.skipBackup || !status.backup.isEmpty else {
            need = .backup
            return false
        }
        status.knownProblems = HealthBaseline(health.problems + health.impending).entries
        return true
    }

    /// Whether nothing holds up the next restart.
    mutating func isHealthy() -> Bool {
        guard let health = healthOfStore() else { return false }
        guard phase == .upgrading, !spec.ignoreStatus else { return true }
        if isCanaryPending,
            members.contains(where: {
                $0.name == status.canary && $0.state == .installed && $0.machine.isUp
            })
        {
            guard let failure = testPodFailure(on: status.canary) else { return false }
            guard failure.isEmpty else {
                return goBack(because: "a test pod on \(status.canary) \(failure)")
            }
            status.canaryResult = Self.canaryPassed
        }
        let worse: [Finding] = HealthBaseline(entries: status.knownProblems).worse(
            among: health.problems)
        // The one that is being timed stays first, so that others do not reset its clock.
        let timed: Finding? = worse.first { Self.subject($0) == upgrade.status.waitingFor }
        let outage: Finding? = worse.first { $0.severity == .outage }
        guard let problem = timed?.severity == .outage ? timed : outage ?? timed ?? worse.first
        else { return true }
        let subject: String = Self.subject(problem)
        let message: String = "waiting for keelson status: " + problem.headline
        guard members.contains(where: { $0.state == .installed }) else {
            wait(for: subject, message, heldAfter: Self.graceSeconds)
            return false
        }
        let limit: Int64 = problem.severity == .outage ? Self.graceSeconds : Self.riskSeconds
        guard now.seconds(since: waitingSince(for: subject)) < limit else {
            return goBack(because: "of a new problem: " + problem.headline)
        }
        wait(for: subject, message, heldAfter: .max)
        return false
    }

    private static func subject(_ problem: Finding) -> String {
        HealthBaseline.entry(problem.key, problem.severity)
    }

    /// Nil unless the health is known, and the store can spare a server. A rollback restarts servers too, so
    /// the store's problems only hold an upgrade.
    private mutating func healthOfStore() -> ClusterHealth? {
        guard let health = facts.health else {
            need = .health
            return nil
        }
        guard let problem = health.storeProblems.first else { return health }
        wait(
            for: "store", "waiting for keelson status: " + problem, heldAfter: Self.graceSeconds)
        return nil
    }

    private mutating func testPodFailure(on machine: String) -> String? {
        guard facts.testPodFailure == nil else { return facts.testPodFailure }
        need = .testPod(machine: machine)
        wait(
            for: "test pod", "waiting for a test pod on " + machine,
            heldAfter: upgrade.restartSeconds)
        return nil
    }

    private mutating func goBack(because cause: String) -> Bool {
        (status.rollBackCause, phase) = (cause, .rollingBack)
        return false
    }
}

internal import Objects
internal import ResourceModel

/// What follows a container's exit: the first of its `restartPolicyRules` that matches, or else its own or its pod's policy.
struct RestartRules {
    static let never = RestartRules(["restartPolicy": "Never"], in: .null)

    let policy: RestartPolicy
    private let rules: [CoreV1.ContainerRestartRule]

    init(_ container: JSON, in pod: JSON) {
        policy =
            Container(container).restartPolicy.flatMap(RestartPolicy.init(rawValue:))
            ?? RestartPolicy(of: pod)
        rules = Container(container).restartPolicyRules
    }

    var canRestartAll: Bool { rules.contains { $0.action == "RestartAllContainers" } }

    func restarts(exitCode: Int32) -> Bool {
        action(exitCode) == "Restart" || policy.restarts(exitCode: exitCode)
    }

    func restartsAll(exitCode: Int32) -> Bool { action(exitCode) == "RestartAllContainers" }

    private func action(_ exitCode: Int32) -> String? {
        rules.first { rule in
            (rule.exitCodes?.values ?? []).contains(Int(exitCode))
                == (rule.exitCodes?.operator == "In")
        }?.action
    }
}

/// `RestartAllContainers` begins a new epoch of the pod. Each container is labelled with the epoch that started
/// it, so the runtime alone tells which are still to be restarted, also after a crash of the agent.
extension PodStateMachine {
    package var epoch: Int { epoch(in: view) }

    var canRestartAll: Bool {
        PodContainers.all(of: pod).contains { RestartRules($0, in: pod).canRestartAll }
    }

    func supersede(_ observations: inout [ContainerObservation], in view: RuntimeView) {
        let epoch: Int = epoch(in: view)
        guard epoch > 0 else { return }
        let names = Set(PodContainers.all(of: pod).map { Container($0).name })
        for index in observations.indices where names.contains(observations[index].name) {
            guard let run = view.latest(observations[index].name),
                run.epoch < epoch || !run.isRunning && run.termination == nil
            else { continue }
            observations[index].isSuperseded = true
            (observations[index].isStarted, observations[index].isReady) = (false, false)
        }
    }

    private func epoch(in view: RuntimeView) -> Int {
        guard canRestartAll, !isTerminating, rejection == nil, !PodPhase.isToldToBeOver(pod),
            !view.containers.contains(where: { $0.stopRecord == .podEnd })
        else {
            return 0
        }
        let specs = Dictionary(grouping: PodContainers.includingEphemeral(of: pod)) {
            Container($0).name
        }
        return view.containers.map { run -> Int in
            guard let code = run.termination?.exitCode, let spec = specs[run.name]?.first else {
                return run.epoch
            }
            return run.epoch + (RestartRules(spec, in: pod).restartsAll(exitCode: code) ? 1 : 0)
        }.max() ?? 0
    }
}

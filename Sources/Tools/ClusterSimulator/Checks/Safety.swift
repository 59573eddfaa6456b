internal import HostSystem
internal import ResourceModel

/// What must never happen, judged by what the container runtimes are asked to do.
final class Safety {
    /// The apps and nodes whose pods may be deleted, until the cluster is next at rest.
    var causes: Set<String> = []
    /// Until the first fault.
    var isUndisturbed: Bool = true
    private var hasLostHistory: Bool = false
    private let story: Story
    /// The UIDs of pods.
    private var started: Set<String> = []
    private var stopped: Set<String> = []

    init(_ story: Story) { self.story = story }

    /// A disk has gone back in time, and with it the knowledge of what has run.
    func forgetHistory() { (started, stopped, hasLostHistory) = ([], [], true) }

    func start(_ run: FakeRuntime.Run, on machine: Machine, among machines: [Machine]) {
        story.tell("  \(machine.name) starts \(run.pod)")
        let hasClone: Bool = machines.count { $0.node == machine.node } > 1
        if run.app == "work", !started.insert(run.uid).inserted, !hasClone {
            story.fail("restart", "\(run.pod) must not restart, and starts a second time")
        }
        guard run.app == "db" else { return }
        for other in machines where !other.isUnfenced && !machine.isUnfenced {
            guard other.runtime.running.contains(where: { $0.pod == run.pod }) else { continue }
            story.fail("identity", "\(run.pod) runs on \(other.name) and on \(machine.name)")
        }
        for volume in HostFiles.names(in: machine.directory + "/node/volumes")
        where volume.hasPrefix("pvc-") && machine.volumes.insert(volume).inserted {
            do {
                try HostFiles.write([1], at: data(volume, machine), mode: 0o600)
            } catch {
                story.fail("volume", "\(run.pod) cannot write on \(machine.name): \(error)")
            }
        }
    }

    func stop(_ run: FakeRuntime.Run, grace: Duration, on machine: Machine) {
        story.tell("  \(machine.name) stops \(run.pod)")
        guard !machine.isUnfenced, run.app != "check" else { return }
        stopped.insert(run.uid)
        if isUndisturbed, run.app == "db", grace < .seconds(10) {
            story.fail("stop", "\(run.pod) does not get its grace period")
        }
        if !hasLostHistory, causes.isDisjoint(with: [run.app, machine.node]) {
            story.fail("stop", "\(run.pod) is stopped without a cause")
        }
    }

    func check(_ state: Observation, _ intent: Intent, _ machines: [Machine]) {
        for node in state.nodes where !intent.nodes.contains(node.itemName) {
            story.fail("undone", "the removed node \(node.itemName) is back")
        }
        if let name = intent.cordoned,
            state.nodes.first(where: { $0.itemName == name })["spec"]["unschedulable"] != true
        {
            story.fail("undone", "\(name) is no longer cordoned")
        }
        if !state.workloads.contains(where: { Observation.isWeb($0, of: intent) }) {
            story.fail("undone", "web is not as it was applied")
        }
        if Set(state.jobs.map(\.itemName).filter { $0.hasPrefix("job-") }) != intent.jobs {
            story.fail("undone", "the Jobs are not \(intent.jobs.sorted())")
        }
        for pod in state.pods where stopped.contains(pod.itemUID) && !pod.isBeingDeleted {
            story.fail("stop", "\(pod.itemName) was stopped, and is not being deleted")
        }
        for claim in state.claims {
            let volume: String = claim.string("spec.volumeName")
            for machine in machines
            where machine.volumes.contains(volume) && HostFiles.text(data(volume, machine)) == nil {
                story.fail("volume", "\(machine.name) has lost the data of \(claim.itemName)")
            }
        }
    }

    private func data(_ volume: String, _ machine: Machine) -> String {
        "\(machine.directory)/node/volumes/\(volume)/data"
    }
}

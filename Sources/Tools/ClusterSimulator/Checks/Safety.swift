internal import HostSystem
internal import ResourceModel

/// What must never happen, judged by what the container runtimes are asked to do.
final class Safety {
    private let story: Story
    /// The UIDs of pods.
    private var started: Set<String> = []
    private var stopped: Set<String> = []

    init(_ story: Story) { self.story = story }

    /// A disk has gone back in time, and with it the knowledge of what has run.
    func forgetHistory() { (started, stopped) = ([], []) }

    func start(_ run: FakeRuntime.Run, on machine: Machine, among agents: [Machine]) {
        story.tell("  \(machine.name) starts \(run.pod)")
        let hasClone: Bool = agents.count { $0.node == machine.node } > 1
        if run.command.first == "work", !started.insert(run.uid).inserted, !hasClone {
            story.fail("restart", "\(run.pod) must not restart, and starts a second time")
        }
        guard run.command.first == "db" else { return }
        for other in agents where !other.isUnfenced && !machine.isUnfenced {
            guard other.runtime.running.contains(where: { $0.pod == run.pod }) else { continue }
            story.fail("identity", "\(run.pod) runs on \(other.name) and on \(machine.name)")
        }
        for volume in HostFiles.names(in: machine.directory + "/node/volumes")
        where machine.volumes.insert(volume).inserted {
            // The check reports data that is missing.
            try? HostFiles.write([1], at: data(volume, machine), mode: 0o600)
        }
    }

    func stop(_ run: FakeRuntime.Run, on machine: Machine) {
        story.tell("  \(machine.name) stops \(run.pod)")
        if !machine.isUnfenced { stopped.insert(run.uid) }
    }

    func check(_ state: Observation, _ intent: Intent, _ agents: [Machine]) {
        for node in state.nodes where !intent.nodes.contains(node.itemName) {
            story.fail("undone", "the removed node \(node.itemName) is back")
        }
        for pod in state.pods where stopped.contains(pod.itemUID) && !pod.isBeingDeleted {
            story.fail("stop", "\(pod.itemName) was stopped without a cause")
        }
        for claim in state.claims {
            let volume: String = claim.string("spec.volumeName")
            for machine in agents
            where machine.volumes.contains(volume) && HostFiles.text(data(volume, machine)) == nil {
                story.fail("volume", "\(machine.name) has lost the data of \(claim.itemName)")
            }
        }
    }

    private func data(_ volume: String, _ machine: Machine) -> String {
        "\(machine.directory)/node/volumes/\(volume)/data"
    }
}

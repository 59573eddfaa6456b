internal import ClusterAccess
internal import CommandSupport
internal import Diagnosis
internal import Glibc
internal import HostSystem
internal import MachineChecks
internal import Objects
internal import ResourceModel
internal import Runtimes
internal import SystemdUnits

/// What `keelson status` finds out about the machine that it runs on.
enum MachineStatus {
    /// The units of this machine that fail, each with the reason from its log.
    /// - Parameter isClusterAway: adds those that are stopped or still starting, which may be why.
    static func unitProblems(isClusterAway: Bool) -> [String] {
        SystemdUnit.allCases.compactMap { unit in
            guard let state = unit.state else { return nil }
            switch state.phase {
            case .failing: return "this machine: \(unit.name) fails: \(unit.explanation(state))"
            case .starting where isClusterAway:
                return "this machine: \(unit.name) is still starting; \(unit.explanation(state))"
            case .stopped
            where isClusterAway
                && (state.isEnabled || HostFiles.isFolder("/var/lib/keelson/\(unit.rawValue)/node")):
                return
                    "this machine: \(unit.name) is stopped. To start it, run: sudo keelson up --service \(unit.rawValue)"
            default: return nil
            }
        }
    }

    /// What `keelson doctor` finds on this machine without starting anything, if the machine is one of the nodes.
    /// - Parameter findings: what the node has reported already.
    static func doctorProblems(nodes: [JSON], besides findings: [Finding]) -> [String] {
        guard geteuid() == 0, nodes.contains(where: LocalNode.runsImages),
            let own = LocalNode.find(among: nodes),
            LocalNode.runsImages(own), LocalNode.hasPodNetwork
        else { return [] }
        let reported: [String] = findings.filter { $0.object == ObjectID(Node(own)) }.map(\.reason)
        let found: [MachineProblem] =
            DoctorCommand.kernelProblems(isNode: true).problems + FirewallInspection.problems()
        // Another CRI runtime needs none of containerd's programs.
        let usesContainerd: Bool = Node(own).status.nodeInfo.containerRuntimeVersion.hasPrefix(
            "containerd")
        let messages: [String] =
            [usesContainerd ? DoctorCommand.obstacle() : nil].compactMap { $0 }
            + found.filter { !reported.contains($0.kind.rawValue) }.map(\.message)
        return messages.map { "node/\(own.objectName): \($0)" }
    }
}

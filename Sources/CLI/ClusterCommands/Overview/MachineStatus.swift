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

/// What `keelson status` finds out about the machine that it runs on, and about the process runtime.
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

    /// Names the pods whose commands run on a host although they name an image. It reads one page of pods.
    static func ignoredImages(nodes: [JSON], namespace: String, _ session: Session) throws
        -> String?
    {
        let hosts: Set<String> = Set(
            nodes.filter { Node($0).status.nodeInfo.containerRuntimeVersion.hasPrefix("process") }
                .map(\.objectName))
        guard !hosts.isEmpty else { return nil }
        var request = ClusterClient.Request(
            "GET", "/api/v1" + (namespace.isEmpty ? "" : "/namespaces/" + namespace) + "/pods")
        request.query = [("limit", "500")]
        let pods: [Pod] = (try session.client.json(request)["items"].arrayValue ?? []).map {
            Pod($0)
        }.filter { pod in
            hosts.contains(pod.spec.nodeName)
                && (pod.spec.initContainers + pod.spec.containers).contains {
                    !HostAccess.isHostImage($0.image)
                        && ($0.command + $0.args).first?.hasPrefix("-") == false
                }
        }
        guard !pods.isEmpty else { return nil }
        let names: String = pods.prefix(3).map { $0.namespace + "/" + $0.name }.joined(
            separator: ", ")
        return "the process runtime ignores images, so the commands of these pods run on the host: "
            + names + (pods.count > 3 ? " and \(pods.count - 3) more" : "")
            + ". Use --runtime containerd, or write \"image: host\""
    }
}

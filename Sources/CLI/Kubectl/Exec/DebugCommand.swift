internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import ResourceModel

package struct DebugCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "debug", abstract: "Add an ephemeral container to a running pod.",
        discussion: "keelson debug -it web-7d4 --image=busybox:1 --target=web")
    @Argument(help: "POD or TYPE/NAME.", completion: Completion.pods(behind: 1)) var pod: String
    @OptionGroup var attachment: AttachOptions
    @Option(
        name: [.customShort("c", allowingJoined: true), .long], help: "Name of the new container.")
    var container: String?
    @Option(help: "The container whose process namespace the new container shares.") var target:
        String?
    @Option(
        help:
            "Security profile of the new container (default: the first of general, baseline and restricted that the namespace allows)."
    )
    var profile: Profile?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions
    @Argument(parsing: .postTerminator, help: "Command of the new container.") var command:
        [String] = []

    enum Profile: String, ExpressibleByArgument, CaseIterable {
        case general, baseline, restricted, netadmin, sysadmin

        var securityContext: CoreV1.SecurityContext? {
            switch self {
            case .general:
                CoreV1.SecurityContext.with { $0.capabilities = .with { $0.add = ["SYS_PTRACE"] } }
            case .baseline: nil
            case .restricted:
                CoreV1.SecurityContext.with {
                    $0.allowPrivilegeEscalation = false
                    $0.capabilities = .with { $0.drop = ["ALL"] }
                    $0.runAsNonRoot = true
                    $0.seccompProfile = .with { $0.type = "RuntimeDefault" }
                }
            case .netadmin:
                CoreV1.SecurityContext.with {
                    $0.capabilities = .with { $0.add = ["NET_ADMIN", "NET_RAW"] }
                }
            case .sysadmin: CoreV1.SecurityContext.with { $0.privileged = true }
            }
        }
    }

    package init() {}

    func run(_ session: Session) throws {
        let found = Pod(try PodChoice.pod(pod, session))
        let place: ObjectPlace = ObjectPlace(
            try session.directory.kind(named: "pods"), namespace: found.namespace,
            name: found.name)
        let name: String =
            container ?? "debugger-" + String(UInt32.random(in: 1_679_616..<60_466_176), radix: 36)
        if container == nil, !attachment.quiet {
            Standard.complain("Defaulting debug container name to \(name).")
        }
        var added = CoreV1.EphemeralContainer(try attachment.container(named: name).json)
        added[optional: \.targetContainerName] = target
        if !command.isEmpty { added.command = command }
        let profiles: [Profile] = profile.map { [$0] } ?? [.general, .baseline, .restricted]
        for tried in profiles {
            added.securityContext = tried.securityContext
            if profile == nil, tried == .restricted,
                found.spec.securityContext?.runAsUser == nil
            {
                // Images for debugging run as root, and would never start.
                added.securityContext?.runAsUser =
                    found.spec.containers.first?.securityContext?.runAsUser ?? 65_534
            }
            do {
                // Without an order, a new item would come first.
                let order: [JSON] = (found.spec.ephemeralContainers + [added]).map {
                    ["name": .string($0.name)]
                }
                let spec: JSON = [
                    "ephemeralContainers": [added.json],
                    "$setElementOrder/ephemeralContainers": .array(order),
                ]
                _ = try session.patch(
                    place, ["spec": spec], type: .strategic,
                    manager: "kubectl-debug",
                    subresource: "ephemeralcontainers")
                break
            } catch let failure as APIFailure
                where tried != profiles.last && failure.message.contains("violates PodSecurity")
            {
                continue
            }
        }
        if attachment.isAttached { _ = try attachment.follow(name, in: place, session) }
    }
}

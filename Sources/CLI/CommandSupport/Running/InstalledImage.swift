internal import ClusterAccess
internal import HostSystem
internal import Objects
internal import ResourceModel

/// What `model install` and `backup install` share: both run Keelson's image on another Kubernetes.
package enum InstalledImage {
    /// Unless another is given, the installed one. A tag of it that is a version follows this program's.
    package static func reference(_ given: String?, installed: String) throws -> String {
        let tag: Substring = installed.split(separator: ":").dropFirst().last ?? ""
        let isVersion: Bool = tag.contains(".") && tag.allSatisfy { $0.isNumber || $0 == "." }
        let image: String =
            given ?? (isVersion ? installed.dropLast(tag.count) + ServerVersion.keelson : installed)
        guard !image.isEmpty, image.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw CommandFailure("--image must be an image reference")
        }
        return image
    }

    package static func podProblem(_ session: Session, in namespace: String) throws
        -> String?
    {
        try session.list(try session.directory.kind(named: "pods"), namespace: namespace)
            .items.lazy.compactMap { pod in
                let status: ContainerStatus? = Pod(pod).status.containerStatuses.first
                return status?.lastState.terminated?[optional: \.message] ?? status?.state.waiting?[
                    optional: \.message]
                    ?? Conditions(of: pod)["PodScheduled"]["message"].stringValue
            }.first
    }
}

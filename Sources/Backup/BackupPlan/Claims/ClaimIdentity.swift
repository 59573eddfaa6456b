package import Objects
internal import Primitives
internal import ResourceModel

/// One claim for all time: another of the same name has another UID.
package struct ClaimIdentity: Sendable, Hashable, CustomStringConvertible {
    package let namespace: String
    package let name: String
    package let uid: String

    package init?(_ claim: PersistentVolumeClaim) {
        self.init(parts: [claim.namespace, claim.name, claim.uid])
    }

    package init?(boundTo volume: PersistentVolume) {
        guard let claim: CoreV1.ObjectReference = volume.spec.claimRef else { return nil }
        self.init(parts: [claim.namespace, claim.name, claim.uid])
    }

    /// From `NAMESPACE/NAME/UID`.
    package init?(parsing text: String) { self.init(parts: BytePath(text).segments) }

    private init?(parts: [String]) {
        guard parts.count == 3, parts.allSatisfy({ BytePath($0).isFileName }) else { return nil }
        (namespace, name, uid) = (parts[0], parts[1], parts[2])
    }

    /// Another claim of the same namespace and name.
    package func with(uid: String) -> ClaimIdentity? {
        ClaimIdentity(parts: [namespace, name, uid])
    }

    package var description: String { "\(namespace)/\(name)/\(uid)" }

    /// The name of its repository. It depends on the namespace, so a UID alone opens nothing.
    package var repository: String {
        var digest: Digest = Digest()
        digest.update(Bytes(description.utf8))
        return String(digest.text.prefix(32))
    }

    package var path: String { "/api/v1/namespaces/\(namespace)/persistentvolumeclaims/\(name)" }
    package var key: String { "/registry/core/persistentvolumeclaims/\(namespace)/\(name)" }
}

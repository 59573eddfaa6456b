package import ClusterAccess
internal import HostSystem

/// Kinds whose definitions are applied together with objects of them. A server offers a kind a
/// moment after it has taken the definition.
package struct NewKinds {
    /// How long a server may take.
    private static let patience = Duration.seconds(30)
    private static let pause = Duration.milliseconds(100)

    private let session: Session
    /// Names of definitions whose kinds have not been waited for.
    private var definitions: Set<String> = []

    package init(_ session: Session) {
        self.session = session
    }

    /// Objects with those first that others may need; otherwise as they were.
    package static func inOrderOfNeed(_ objects: [ManifestObject]) -> [ManifestObject] {
        objects.filter(\.isNamespace) + objects.filter(\.isDefinition)
            + objects.filter { !$0.isNamespace && !$0.isDefinition }
    }

    /// A definition has been applied.
    package mutating func add(definition name: String) {
        definitions.insert(name)
        session.directory.forget()
    }

    /// Waits until the server offers a kind, if its definition has just been applied. It is waited
    /// for once, however many objects there are.
    package mutating func wait(for kind: ResourceKind) throws {
        // A definition is named for the resource and the group.
        guard definitions.remove(kind.printedResource) != nil else { return }
        let clock = ContinuousClock()
        let deadline = clock.now.advanced(by: Self.patience)
        while try !session.directory.isServed(kind) {
            guard clock.now < deadline else {
                throw CommandFailure(
                    "timed out waiting for the server to offer \(kind.printedResource)")
            }
            Standard.pause(Self.pause)
        }
    }
}

package import Kinds
internal import ResourceModel

extension Observed {
    /// A planner that asks this has to read namespaces.
    package func isDisabled(_ part: BuiltInPart) -> Bool {
        let namespace: Resource? = self[.coreNamespace][ObjectKey("", PublishedSettings.namespace)]
        return PublishedSettings(namespace: namespace?.json).disabled.contains(part)
    }
}

extension Resource {
    /// Whether a change of this object can change `Observed.isDisabled`.
    package var holdsSettings: Bool {
        kind == .coreNamespace && name == PublishedSettings.namespace
    }
}

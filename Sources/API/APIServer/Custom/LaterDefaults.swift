internal import Admission
internal import ResourceModel

/// The defaults of a custom resource, for objects that are read: the store may have them from
/// before their schema got a default, or lost a field. (The schemas of the server's own kinds stay
/// as they are.)
final class LaterDefaults: Sendable {
    private let rules: KindRules
    /// Those of the storage version, if that is another: its defaults count, as in Kubernetes.
    private let stored: KindRules?
    /// Whether objects can have fields that the schema does not.
    private let prunes: Bool

    /// Nil where there is nothing to do: objects are shown without being parsed then.
    init?(_ rules: KindRules, stored: KindRules? = nil, prunes: Bool) {
        guard prunes || rules.hasDefaults else { return nil }
        self.stored = stored
        self.rules = rules
        self.prunes = prunes
    }

    /// Sets them where fields are absent, and takes away what the schema does not have.
    func set(in object: inout JSON) {
        stored?.setDefaults(&object)
        // What cannot be read by the schema is shown as it is.
        if prunes, let known = try? rules.decode(object, .ignore) { object = known.object }
        if stored == nil { rules.setDefaults(&object) }
    }

    func setWithoutPruning(in object: inout JSON) { (stored ?? rules).setDefaults(&object) }
}

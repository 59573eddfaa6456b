internal import HostSystem
internal import Planning
internal import ResourceModel

/// Does the work for one object so that a trap, an endless loop or a leak in it is laid to that object.
extension ControllerLoop {
    /// What finds the keys that a change affects.
    static let watchComponent: String = "the controllers' watch"

    /// - Returns: nil if the object is in quarantine for this component.
    @discardableResult
    func contained<Result>(
        _ component: String, _ key: ObjectReference, _ object: @autoclosure () -> Resource?,
        _ body: () -> Result
    ) -> Result? {
        switch Quarantine.judge(Quarantine.Work(component, key), object()?.json) {
        case .proceed(let subject):
            return Quarantine.noting(subject) {
                #if SIMULATION
                InjectedFault.strike(object()?.json, in: component)
                #endif
                return body()
            }
        case .setAside(let message):
            if let message, let uid = object()?.uid {
                untold.append(
                    EventNote(
                        about: key, uid: uid, type: .warning, reason: "Quarantined",
                        message: message, component: "keelson-controllers"))
                wake.yield()
            }
            return nil
        }
    }

    /// Returns when the loop has had a turn, which shows that it does not hang.
    package func respond() {}
}

extension Quarantine.Work {
    init(_ component: String, _ key: ObjectReference) {
        self.init(component, kind: key.kind.kind, namespace: key.key.namespace, name: key.name)
    }
}

#if SIMULATION
package import JSONModel

/// Lets the scenario `Cluster/containment` break the work for one object. Release builds do not have it.
package enum InjectedFault {
    /// Traps, spins or allocates for ever if the object has the annotation
    /// `faults.keelson.dev/COMPONENT` with the value `trap`, `loop` or `allocate`.
    package static func strike(_ object: JSON?, in component: String) {
        var held: [[UInt8]] = []
        switch object["metadata"]["annotations"]["faults.keelson.dev/" + component].stringValue {
        case "trap": fatalError("injected fault")
        case "loop": while true {}
        case "allocate": while true { held.append([UInt8](repeating: 1, count: 1 << 20)) }
        default: break
        }
    }
}
#endif

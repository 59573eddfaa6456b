internal import Objects
package import ResourceModel

/// Gives a new pod the overhead and the scheduling constraints of its RuntimeClass.
package enum PodRuntimeClass {
    package static func admit(_ request: inout AdmissionRequest, classes: [JSON]) throws(APIFailure)
    {
        guard request.oldObject == nil, let object = request.object else { return }
        var spec: PodSpec = Pod(object).spec
        var chosen: NodeV1.RuntimeClass?
        if let name = spec.runtimeClassName, !name.isEmpty {
            chosen = classes.map(NodeV1.RuntimeClass.init).first { $0.name == name }
            guard chosen != nil else {
                throw request.forbidden(
                    "pod rejected: RuntimeClass \(GoText.quoted(name)) not found")
            }
        }
        let given: ResourceAmounts = spec.overhead
        guard chosen != nil || !given.isEmpty else { return }
        if let overhead = chosen?.overhead?[raw: \.podFixed] {
            let wanted: [String: Quantity] = ResourceAmounts(overhead).amounts
            guard
                given.amounts.isEmpty
                    || given.amounts.mapValues(\.billionths) == wanted.mapValues(\.billionths)
            else {
                throw request.forbidden(
                    "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead")
            }
            spec[raw: \.overhead] = overhead
        } else if !given.amounts.isEmpty {
            throw request.forbidden(
                "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead"
            )
        }
        for (key, value) in chosen?.scheduling?.nodeSelector.entries ?? [] {
            if let own = spec.nodeSelector[key], own != value {
                throw request.forbidden(
                    "conflict: runtimeClass.scheduling.nodeSelector[\(key)] = \(value); "
                        + "pod.spec.nodeSelector[\(key)] = \(own)")
            }
            spec.nodeSelector[key] = value
        }
        let own: [JSON] = spec.tolerations.map(\.json)
        for added in chosen?.scheduling?.tolerations ?? [] where !own.contains(added.json) {
            spec.tolerations.append(added)
        }
        request.object?[as: Pod.self].spec = spec
    }
}

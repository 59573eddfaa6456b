internal import Objects
package import ResourceModel

/// Gives a new pod the overhead and the scheduling constraints of its RuntimeClass.
package enum PodRuntimeClass {
    package static func admit(_ request: inout AdmissionRequest, classes: [JSON]) throws(APIFailure)
    {
        guard request.oldObject == nil, var spec = request.object["spec"] else { return }
        var chosen: JSON?
        if let name = spec["runtimeClassName"].stringValue, !name.isEmpty {
            chosen = classes.first { $0["metadata"]["name"] == .string(name) }
            guard chosen != nil else {
                throw request.forbidden(
                    "pod rejected: RuntimeClass \(GoText.quoted(name)) not found")
            }
        }
        guard chosen != nil || spec["overhead"] != nil else { return }
        let given: ResourceAmounts = ResourceAmounts(spec["overhead"])
        if let overhead = chosen["overhead"]["podFixed"] {
            let wanted: [String: Quantity] = ResourceAmounts(overhead).amounts
            guard
                given.amounts.isEmpty
                    || given.amounts.mapValues(\.billionths) == wanted.mapValues(\.billionths)
            else {
                throw request.forbidden(
                    "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead")
            }
            spec["overhead"] = overhead
        } else if !given.amounts.isEmpty {
            throw request.forbidden(
                "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead"
            )
        }
        for label in chosen["scheduling"]["nodeSelector"].members {
            if let own = spec["nodeSelector"][label.name], own != label.value {
                throw request.forbidden(
                    "conflict: runtimeClass.scheduling.nodeSelector[\(label.name)] = "
                        + "\(label.value.stringValue ?? ""); pod.spec.nodeSelector[\(label.name)] = "
                        + (own.stringValue ?? ""))
            }
            spec["nodeSelector", default: .emptyObject][label.name] = label.value
        }
        let own: [JSON] = spec["tolerations"].items
        let added: [JSON] = chosen["scheduling"]["tolerations"].items.filter { !own.contains($0) }
        if !added.isEmpty { spec["tolerations"] = .array(own + added) }
        request.object?["spec"] = spec
    }
}

internal import Objects
package import ResourceModel

/// What may change through the subresources that have rules of their own.
package enum SubresourceChecks {
    package static func approval(_ request: JSON, old: JSON) -> [FieldError] {
        let path: String = "status.conditions"
        let conditions: [CertificatesV1.CertificateSigningRequestCondition] =
            CertificatesV1.CertificateSigningRequest(request).status.conditions
        let types: [String] = conditions.map(\.type)
        let lasting: [String] = ["Approved", "Denied", "Failed"]
        return Findings.collect { findings in
            for (index, condition) in conditions.enumerated()
            where lasting.contains(condition.type) && condition.status != "True" {
                findings.unsupported(
                    "\(path)[\(index)].status", .string(condition.status), ["True"])
            }
            if types.contains("Approved"), types.contains("Denied") {
                findings.invalid(
                    path, .array(conditions.map(\.json)),
                    "Approved and Denied conditions are mutually exclusive")
            }
            for type in CertificatesV1.CertificateSigningRequest(old).status.conditions.map(\.type)
            where lasting.contains(type) && !types.contains(type) {
                findings.forbidden(path, "updates may not remove a condition of type \"\(type)\"")
            }
        }
    }

    package static func ephemeralContainers(_ pod: JSON, old: JSON) -> [FieldError] {
        let path: String = "spec.ephemeralContainers"
        let spec: PodSpec = Pod(pod).spec
        let containers: [CoreV1.EphemeralContainer] = spec.ephemeralContainers
        let targets: [String] = (spec.containers + spec.initContainers).map(\.name)
        let refused: [String] = [
            "ports", "resources", "resizePolicy", "restartPolicy", "restartPolicyRules",
            "lifecycle", "livenessProbe",
            "readinessProbe", "startupProbe",
        ]
        return Findings.collect { findings in
            for before in Pod(old).spec.ephemeralContainers
            where !containers.contains(where: { $0.json == before.json }) {
                let name: String = GoText.quoted(before.name)
                findings.forbidden(
                    path, "existing ephemeral containers \(name) may not be changed or removed")
            }
            for (index, container) in containers.enumerated() {
                if let target = container[optional: \.targetContainerName],
                    !targets.contains(target)
                {
                    findings.notFound("\(path)[\(index)].targetContainerName", .string(target))
                }
                for field in refused where container.json[field] ?? .emptyObject != .emptyObject {
                    findings.forbidden(
                        "\(path)[\(index)].\(field)", "cannot be set for an Ephemeral Container")
                }
            }
        }
    }

    package static func resize(_ pod: JSON, old: JSON) -> [FieldError] {
        func amounts(_ container: Container) -> [(field: String, amounts: ResourceAmounts)] {
            [("requests", container.resources.requests), ("limits", container.resources.limits)]
        }
        func fixed(_ container: Container) -> [ResourceAmounts] {
            amounts(container).map { $0.amounts.filter { !["cpu", "memory"].contains($0) } }
        }
        let lists: [(name: String, new: [Container], old: [Container])] = [
            ("containers", Pod(pod).spec.containers, Pod(old).spec.containers),
            ("initContainers", Pod(pod).spec.initContainers, Pod(old).spec.initContainers),
        ]
        return Findings.collect { findings in
            guard !Pod(old).spec.hasPodLevelResources, !Pod(pod).spec.hasPodLevelResources else {
                return findings.forbidden("spec", "pods with pod-level resources cannot be resized")
            }
            if Pod(pod).spec.qosClass != Pod(old).spec.qosClass {
                findings.invalid(
                    "spec", .string(Pod(old).spec.qosClass.rawValue),
                    "Pod QOS Class may not change as a result of resizing")
            }
            for list in lists {
                for (index, (new, before)) in zip(list.new, list.old).enumerated() {
                    let path: String = "spec.\(list.name)[\(index)]"
                    let restarts: Bool = new.resizePolicy.contains {
                        $0.restartPolicy == "RestartContainer"
                    }
                    if list.name == "initContainers", !new.isSidecar, restarts,
                        new.json != before.json
                    {
                        findings.forbidden(
                            path, "a non-sidecar init container cannot be restarted for a resize")
                    }
                    for ((field, had), (_, has)) in zip(amounts(before), amounts(new))
                    where had.amounts.keys.contains(where: { has[$0] == nil }) {
                        findings.forbidden(
                            "\(path).resources.\(field)", "resource \(field) cannot be removed")
                    }
                }
            }
            for list in lists where list.new.map(fixed) != list.old.map(fixed) {
                findings.forbidden("spec", "only cpu and memory resources are mutable")
            }
        }
    }
}

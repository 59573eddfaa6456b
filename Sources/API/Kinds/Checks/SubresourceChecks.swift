internal import Objects
package import ResourceModel

/// What may change through the subresources that have rules of their own.
package enum SubresourceChecks {
    package static func approval(_ request: JSON, old: JSON) -> [FieldError] {
        let path: String = "status.conditions"
        let conditions: [JSON] = request["status"]["conditions"].list
        let types: [String] = conditions.map { $0["type"].string }
        let lasting: [String] = ["Approved", "Denied", "Failed"]
        return Findings.collect { findings in
            for (index, condition) in conditions.enumerated()
            where lasting.contains(types[index]) && condition["status"] != "True" {
                findings.unsupported("\(path)[\(index)].status", condition["status"], ["True"])
            }
            if types.contains("Approved"), types.contains("Denied") {
                findings.invalid(
                    path, .array(conditions),
                    "Approved and Denied conditions are mutually exclusive")
            }
            for type in old["status"]["conditions"].list.map({ $0["type"].string })
            where lasting.contains(type) && !types.contains(type) {
                findings.forbidden(path, "updates may not remove a condition of type \"\(type)\"")
            }
        }
    }

    package static func ephemeralContainers(_ pod: JSON, old: JSON) -> [FieldError] {
        let path: String = "spec.ephemeralContainers"
        let containers: [JSON] = pod["spec"]["ephemeralContainers"].list
        let targets: [JSON?] = (pod["spec"]["containers"].list + pod["spec"]["initContainers"].list)
            .map { $0["name"] }
        let refused: [String] = [
            "ports", "resources", "resizePolicy", "restartPolicy", "restartPolicyRules",
            "lifecycle", "livenessProbe",
            "readinessProbe", "startupProbe",
        ]
        return Findings.collect { findings in
            for before in old["spec"]["ephemeralContainers"].list where !containers.contains(before)
            {
                let name: String = GoText.quoted(before["name"].string)
                findings.forbidden(
                    path, "existing ephemeral containers \(name) may not be changed or removed")
            }
            for (index, container) in containers.enumerated() {
                if let target = container["targetContainerName"], !targets.contains(target) {
                    findings.notFound("\(path)[\(index)].targetContainerName", target)
                }
                for field in refused where container[field] ?? .emptyObject != .emptyObject {
                    findings.forbidden(
                        "\(path)[\(index)].\(field)", "cannot be set for an Ephemeral Container")
                }
            }
        }
    }

    package static func resize(_ pod: JSON, old: JSON) -> [FieldError] {
        func fixed(_ container: JSON) -> [[JSONObject.Member]] {
            ["limits", "requests"].map { list in
                container["resources"][list].entries.filter {
                    !["cpu", "memory"].contains($0.name)
                }
                .sorted { $0.name < $1.name }
            }
        }
        return Findings.collect { findings in
            guard !Pod(old).spec.hasPodLevelResources, !Pod(pod).spec.hasPodLevelResources else {
                return findings.forbidden("spec", "pods with pod-level resources cannot be resized")
            }
            if Pod(pod).spec.qosClass != Pod(old).spec.qosClass {
                findings.invalid(
                    "spec", .string(Pod(old).spec.qosClass.rawValue),
                    "Pod QOS Class may not change as a result of resizing")
            }
            for list in ["containers", "initContainers"] {
                for (index, (new, before)) in zip(pod["spec"][list].list, old["spec"][list].list)
                    .enumerated()
                {
                    let path: String = "spec.\(list)[\(index)]"
                    let restarts: Bool = new["resizePolicy"].list.contains {
                        $0["restartPolicy"] == "RestartContainer"
                    }
                    if list == "initContainers", !Container(new).isSidecar, restarts, new != before
                    {
                        findings.forbidden(
                            path, "a non-sidecar init container cannot be restarted for a resize")
                    }
                    for field in ["requests", "limits"]
                    where before["resources"][field].entries.contains(where: {
                        new["resources"][field][$0.name] == nil
                    }) {
                        findings.forbidden(
                            "\(path).resources.\(field)", "resource \(field) cannot be removed")
                    }
                }
            }
            for list in ["containers", "initContainers"]
            where pod["spec"][list].list.map(fixed) != old["spec"][list].list.map(fixed) {
                findings.forbidden("spec", "only cpu and memory resources are mutable")
            }
        }
    }
}

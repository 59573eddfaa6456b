internal import Objects
package import ResourceModel

/// The LimitRanges of one namespace.
package struct LimitRanges: Sendable {
    private let limits: [CoreV1.LimitRangeItem]

    package init(_ objects: [JSON]) {
        limits = objects.flatMap { CoreV1.LimitRange($0).spec.limits }
    }

    /// Gives containers the default requests and limits that they lack.
    package func setDefaults(in pod: inout JSON) {
        var notes: [String] = []
        for (list, noun) in [("containers", "container"), ("initContainers", "init container")] {
            pod["spec"][list]?.withItems { containers in
                for index in containers.indices {
                    for (field, source) in [("request", "defaultRequest"), ("limit", "default")] {
                        let names: [String] = fill(&containers[index], field + "s", from: source)
                        guard !names.isEmpty else { continue }
                        let owner: String = "\(noun) \(Container(containers[index]).name)"
                        notes.append("\(names.joined(separator: ", ")) \(field) for \(owner)")
                    }
                }
            }
        }
        guard !notes.isEmpty else { return }
        pod["metadata", default: .emptyObject]["annotations", default: .emptyObject][
            "kubernetes.io/limit-ranger"] = .string(
                "LimitRanger plugin set: " + notes.joined(separator: "; "))
    }

    private func fill(_ container: inout JSON, _ field: String, from source: String) -> [String] {
        var names: [String] = []
        for limit in limits where limit.type == "Container" {
            for member in limit.json[source].members
            where container["resources"][field][member.name] == nil {
                container["resources", default: .emptyObject][field, default: .emptyObject][
                    member.name] =
                    member.value
                names.append(member.name)
            }
        }
        return names.sorted()
    }

    package func problems(ofPod pod: JSON) -> [String] {
        let spec: PodSpec = Pod(pod).spec
        return limits.flatMap { limit -> [String] in
            if limit.type == "Pod" { return Self.problems(limit, spec.requests, spec.limits) }
            guard limit.type == "Container" else { return [] }
            return (spec.containers + spec.initContainers).flatMap {
                Self.problems(limit, $0.resources.requests, $0.resources.limits)
            }
        }
    }

    package func problems(ofClaim claim: JSON) -> [String] {
        limits.filter { $0.type == "PersistentVolumeClaim" }.flatMap {
            Self.problems($0, PersistentVolumeClaim(claim).spec.resources.requests, nil)
        }
    }

    /// - Parameter limits: nil for a claim, which is judged by its requests alone.
    private static func problems(
        _ item: CoreV1.LimitRangeItem, _ requests: ResourceAmounts, _ limits: ResourceAmounts?
    ) -> [String] {
        var found: [String] = []
        let type: String = item.type
        for (name, least) in item.min.sorted {
            let rule: String = "minimum \(name) usage per \(type) is \(least)"
            if requests[name] == nil {
                found.append("\(rule).  No request is specified")
            } else if let request = requests[name], request < least {
                found.append("\(rule), but request is \(request)")
            } else if let limit = limits?[name], limit < least {
                found.append("\(rule), but limit is \(limit)")
            }
        }
        for (name, most) in item.max.sorted {
            let rule: String = "maximum \(name) usage per \(type) is \(most)"
            if (limits ?? requests)[name] == nil {
                found.append("\(rule).  No \(limits == nil ? "request" : "limit") is specified")
            } else if let limit = limits?[name], limit > most {
                found.append("\(rule), but limit is \(limit)")
            } else if let request = requests[name], request > most {
                found.append("\(rule), but request is \(request)")
            }
        }
        for (name, most) in item.maxLimitRequestRatio.sorted {
            let rule: String = "\(name) max limit to request ratio per \(type) is \(most)"
            let request: Double = Double(requests[name]?.billionths ?? 0)
            let limit: Double = Double(limits?[name]?.billionths ?? 0)
            if request == 0 || limit == 0 {
                let missing: String = request == 0 ? "request" : "limit"
                found.append("\(rule), but no \(missing) is specified or \(missing) is 0")
            } else if limit / request > Double(most.billionths) / 1e9 {
                let millionths: Int128 = Int128((limit / request * 1e6).rounded())
                let decimals: Substring = String(1_000_000 + millionths % 1_000_000).dropFirst()
                found.append("\(rule), but provided ratio is \(millionths / 1_000_000).\(decimals)")
            }
        }
        return found
    }
}

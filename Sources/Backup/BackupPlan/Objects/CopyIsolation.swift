internal import Objects
package import ResourceModel

/// Keeps a copy of a namespace from taking what its original holds or may claim again: its public
/// hosts, its ports on the nodes and its scheduled work.
package struct CopyIsolation {
    private var hosts: CopiedHosts
    private let resumesCronJobs: Bool
    /// For the plan: how each object differs from its original.
    package private(set) var notes: [ObjectName: [String]] = [:]

    /// - Parameter namespace: the copy's.
    package init(namespace: String, _ filter: RestoreFilter) throws(BackupError) {
        hosts = try CopiedHosts(namespace: namespace, mapping: filter.hosts)
        resumesCronJobs = filter.resumesCronJobs
    }

    package mutating func isolated(_ original: JSON, _ name: ObjectName) -> JSON {
        var object: JSON = hosts.renamed(original, name)
        var found: [String] = hosts.takeNotes()
        switch name.kind {
        case "cronjobs.batch" where !resumesCronJobs && CronJob(object).spec.suspend != true:
            object["spec"]["suspend"] = true
            found.append("the copy is suspended; --resume-cronjobs lets it run")
        case "jobs.batch" where !resumesCronJobs && Self.isScheduledAndUnfinished(Job(object)):
            object["spec"]["suspend"] = true
            found.append("the copy is suspended, like its CronJob")
        case "services" where object["spec"]["type"] == "LoadBalancer":
            object = Self.withoutLoadBalancer(object)
            found.append("the copy has the type ClusterIP, so that it takes no public address")
        default: break
        }
        let closed: JSON = Self.withoutHostPorts(object)
        if closed != object { found.append("the copy has no hostPort") }
        if !found.isEmpty { notes[name] = found }
        return closed
    }

    /// Follows the last object. A mapping that matched nothing is probably a typing mistake.
    package func checkMapping() throws(BackupError) {
        try hosts.checkAllAreUsed()
    }

    private static func isScheduledAndUnfinished(_ job: Job) -> Bool {
        let hasEnded: Bool = job.status.conditions.contains {
            ["Complete", "Failed"].contains($0.type) && $0.status == "True"
        }
        return !hasEnded && job.metadata.ownerReferences.contains { $0.kind == "CronJob" }
    }

    private static func withoutLoadBalancer(_ service: JSON) -> JSON {
        var result: JSON = service
        result["spec"]["type"] = "ClusterIP"
        for field in [
            "allocateLoadBalancerNodePorts", "externalTrafficPolicy", "healthCheckNodePort",
            "loadBalancerClass", "loadBalancerSourceRanges",
        ] {
            result["spec"][field] = nil
        }
        result["status"] = ["loadBalancer": .emptyObject]
        return result
    }

    /// Finds pod specs at any depth, so that a workload, its revisions and its pods stay alike.
    private static func withoutHostPorts(_ value: JSON) -> JSON {
        var result: JSON = value
        guard value["containers"].arrayValue != nil else {
            for member in value.objectValue?.members ?? []
            where member.value.objectValue != nil && member.name != "metadata" {
                result[member.name] = withoutHostPorts(member.value)
            }
            return result
        }
        // The API requires them on the host's network.
        guard value["hostNetwork"] != true else { return value }
        for list in ["initContainers", "containers"] {
            result[list].changeEachItem { container in
                container["ports"].changeEachItem { port in
                    port["hostPort"] = nil
                    port["hostIP"] = nil
                }
            }
        }
        return result
    }
}

extension JSON? {
    /// Changes the items of a list, and leaves any other value alone.
    mutating func changeEachItem(_ change: (inout JSON) -> Void) {
        guard var items = arrayValue else { return }
        for index in items.indices { change(&items[index]) }
        self = .array(items)
    }
}

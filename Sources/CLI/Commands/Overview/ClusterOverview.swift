internal import MachineChecks
internal import ModelKinds
internal import Objects
internal import ResourceModel

/// What a cluster looks like, from its objects.
struct ClusterOverview {
    /// How long a container may run without being ready before that alone is a problem.
    private static let unreadySecondsMax: Int64 = 60

    /// Since 1970.
    let nowSeconds: Int64
    var nodes: [JSON] = []
    var pods: [JSON] = []
    /// Deployments, stateful sets, daemon sets, jobs and cron jobs that nothing else controls.
    var workloads: [JSON] = []
    /// All jobs, those of cron jobs among them.
    var jobs: [JSON] = []
    var models: [JSON] = []
    var services: [JSON] = []
    var slices: [JSON] = []

    /// Name, state, pods, version, addresses.
    var nodeRows: [[String]] {
        nodes.map { node in
            let addresses = (node["status"]["addresses"].arrayValue ?? [])
                .filter { $0["type"] == "InternalIP" }.compactMap { $0["address"].stringValue }
            let count = pods.count {
                $0["spec"]["nodeName"].stringValue == node.objectName && !Pod($0).isFinished
            }
            let version = node["status"]["nodeInfo"]["kubeletVersion"].stringValue ?? ""
            return [
                node.objectName, ObjectState.text(node), "\(count)", version,
                addresses.joined(separator: ","),
            ]
        }
    }

    /// Kind and name, desired, ready, images.
    var workloadRows: [[String]] {
        workloads.map { workload in
            let copies = ObjectState.copies(workload)
            let spec = workload["spec"]["jobTemplate"]["spec"] ?? workload["spec"]
            let containers = spec["template"]["spec"]["containers"].arrayValue ?? []
            return [
                workload.objectNamespace, Self.name(workload),
                copies.map { "\($0.desired)" } ?? "-", copies.map { "\($0.ready)" } ?? "-",
                containers.compactMap { $0["image"].stringValue }.joined(separator: ","),
            ]
        }
    }

    /// Name, state, model, copies, address.
    var modelRows: [[String]] {
        models.map { model in
            let spec = model["spec"]["model"]
            let version = spec["version"].stringValue.map { ":" + $0 } ?? ""
            let copies = ObjectState.copies(model) ?? (desired: 0, ready: 0)
            return [
                model.objectNamespace, model.objectName, ObjectState.text(model),
                model["status"]["servingModel"].stringValue
                    ?? (spec["name"].stringValue ?? ModelVolume(uri: spec["uri"].stringValue ?? "").shortURI)
                    + version,
                "\(copies.ready)/\(copies.desired)", model["status"]["url"].stringValue ?? "",
            ]
        }
    }

    /// Name, address, ports, how many endpoints are ready.
    var serviceRows: [[String]] {
        services.map { service in
            let ports = (service["spec"]["ports"].arrayValue ?? []).map { port in
                "\(port["port"].integerValue ?? 0)/\(port["protocol"].stringValue ?? "TCP")"
            }
            return [
                service.objectNamespace, service.objectName,
                service["spec"]["clusterIP"].stringValue ?? "", ports.joined(separator: ","),
                "\(endpointCount(of: service))",
            ]
        }
    }

    /// What is wrong and why, each a line; nothing if all is well.
    var problems: [String] {
        let lost = nodes.filter { !Readiness.hasCondition($0, "Ready", "True") }.map { node in
            "node/\(node.objectName): not ready" + Self.because(condition("Ready", of: node))
                + (Readiness.hasCondition(node, "Ready", "Unknown")
                    ? " Check its machine and Keelson's log there, or run: keelson node remove \(node.objectName)" : "")
        }
        // What a lost node reported last may be out of date.
        let inContact = nodes.filter { Readiness.hasCondition($0, "Ready", "Unknown") == false }
        let machines: [String] =
            inContact.flatMap { node in
                (MachineProblem.all(of: node).map(\.message) + Self.shortages(of: node))
                    .map { "node/\(node.objectName): \($0)" }
            } + SharedAddresses.problems(among: inContact)
        let tooFew = (workloads + models).filter { workload in
            guard let copies = ObjectState.copies(workload) else { return false }
            if Readiness.stall(workload) != nil { return true }
            // A job that works is as it is to be.
            return copies.ready < copies.desired
                && (workload["kind"] != "Job" || isInTrouble(job: workload))
        }
        let short = tooFew.compactMap { workload -> String? in
            guard let copies = ObjectState.copies(workload) else { return nil }
            return "\(Self.place(workload)): \(copies.ready) of \(copies.desired) ready"
                + Self.because(Readiness.stall(workload) ?? "") + Self.because(reason(workload))
        }
        // What a workload lacks is told once.
        let told = Set(tooFew.flatMap { ownPods(of: $0) }.map { $0["metadata"]["uid"].stringValue })
        let failing = pods.compactMap { pod -> String? in
            guard !told.contains(pod["metadata"]["uid"].stringValue) else { return nil }
            // Somebody has seen to it that another one takes its place.
            guard !Pod(pod).isFinished || Pod(pod).controller == nil else { return nil }
            guard let trouble = ObjectState.trouble(pod) ?? longUnready(pod) else { return nil }
            return "\(Self.place(pod)): \(trouble)"
        }
        let empty = services.compactMap { service -> String? in
            guard service["spec"]["selector"] != nil, endpointCount(of: service) == 0 else {
                return nil
            }
            return "\(Self.place(service)): no ready endpoints"
        }
        let missed = workloads.filter { $0["kind"] == "CronJob" }.compactMap(failure(ofCronJob:))
        let wrong: [String] = models.compactMap { model in
            guard let mismatch = LibraryMismatch(of: model), mismatch.predictsWrongly else { return nil }
            return "\(Self.place(model)): \(mismatch.message)"
        }
        let deleted: [String] = models.flatMap { model in
            (model["status"]["deletedModels"].arrayValue ?? []).compactMap(\.stringValue).map {
                "\(Self.place(model)): Model \($0) is being deleted, and stays while it serves or is the fallback. "
                    + "Serve another version, with spec.rollout.fallbackSeconds: 0, or delete the deployment"
            }
        }
        let rolledBack: [String] = models.filter { $0["status"]["rollout"]["phase"] == "RolledBack" }.map {
            "\(Self.place($0)): was rolled back, so it does not serve what it names. Apply the previous "
                + "version, or try again with: keelson rollout restart \(Self.name($0)) -n \($0.objectNamespace)"
        }
        return [lost, machines, wrong, deleted, rolledBack, short, missed, failing, empty].flatMap { $0 }
    }

    private static func shortages(of node: JSON) -> [String] {
        [("DiskPressure", "disk space"), ("MemoryPressure", "memory")]
            .filter { Readiness.hasCondition(node, $0.0, "True") }
            .map { "low on \($0.1), so it evicts pods and takes no new ones. Free \($0.1) there" }
    }

    /// The ports of loopback Services that a server without privileges cannot listen on.
    func unservedPorts(below lowest: Int) -> [String] {
        services.filter {
            $0["spec"]["selector"] != nil
                && $0["spec"]["clusterIP"].stringValue?.hasPrefix("127.") == true
        }.flatMap { service -> [String] in
            (service["spec"]["ports"].arrayValue ?? []).compactMap { $0["port"].integerValue }
                .filter { $0 < Int64(lowest) }.map { "\(Self.place(service)): port \($0)" }
        }
    }

    private func longUnready(_ pod: JSON) -> String? {
        guard let unready = ObjectState.unready(pod) else { return nil }
        return nowSeconds - unready.sinceSeconds > Self.unreadySecondsMax ? unready.text : nil
    }

    /// Says that the last job of a cron job that has come to an end has failed; else nil.
    private func failure(ofCronJob cronJob: JSON) -> String? {
        func creation(_ job: JSON) -> String {
            job["metadata"]["creationTimestamp"].stringValue ?? ""
        }
        let ended = jobs.filter { job in
            let owners = job["metadata"]["ownerReferences"].arrayValue ?? []
            return owners.contains { $0["uid"] == cronJob["metadata"]["uid"] }
                && ["Complete", "Failed"].contains { Readiness.hasCondition(job, $0, "True") }
        }
        let last = ended.max { (creation($0), $0.objectName) < (creation($1), $1.objectName) }
        // Jobs that have succeeded since may not have been kept.
        guard let last, Readiness.hasCondition(last, "Failed", "True"),
            cronJob["status"]["lastSuccessfulTime"].stringValue ?? "" <= creation(last)
        else { return nil }
        return "\(Self.place(cronJob)): its last job, \(last.objectName), has failed"
            + Self.because(condition("Failed", of: last))
    }

    private static func name(_ object: JSON) -> String {
        (object["kind"].stringValue ?? "").lowercased() + "/" + object.objectName
    }

    /// `default: deployment/web`.
    private static func place(_ object: JSON) -> String {
        name(object) + " in " + object.objectNamespace
    }

    private static func because(_ reason: String) -> String { reason.isEmpty ? "" : ": " + reason }

    private func endpointCount(of service: JSON) -> Int {
        slices.filter {
            $0.objectNamespace == service.objectNamespace
                && $0["metadata"]["labels"]["kubernetes.io/service-name"].stringValue
                    == service.objectName
        }.flatMap { $0["endpoints"].arrayValue ?? [] }.count {
            $0["conditions"]["ready"] != false
        }
    }

    /// Why a workload has too few copies: what it says itself, or what one of its pods says.
    private func reason(_ workload: JSON) -> String {
        let failure = workload["status"]["modelStatus"]["lastFailureInfo"]["message"].stringValue
        if let failure, !failure.isEmpty { return failure }
        for type in ["ReplicaFailure", "Failed"]
        where Readiness.hasCondition(workload, type, "True") {
            return condition(type, of: workload)
        }
        if workload["kind"] == "ModelDeployment" {
            let isServing: Bool = Readiness.hasCondition(workload, "Ready", "True")
            return isServing ? "" : condition("Ready", of: workload)
        }
        let own = ownPods(of: workload)
        guard !own.isEmpty else { return "it has no pods" }
        // What has ended was the reason once.
        let present = own.filter { !Pod($0).isFinished }
        let silent: [String] = nodes.filter { Readiness.hasCondition($0, "Ready", "Unknown") }.map(\.objectName)
        if let node = present.compactMap({ Pod($0).nodeName }).first(where: silent.contains) {
            return "node \(node) does not report on its pods"
        }
        let troubles =
            present.compactMap(ObjectState.trouble)
            + present.compactMap { ObjectState.unready($0)?.text }
            + own.filter { Pod($0).isFinished }.compactMap(ObjectState.trouble)
        return troubles.first ?? (Readiness.stall(workload) == nil ? "its pods are starting" : "")
    }

    private func isInTrouble(job: JSON) -> Bool {
        Readiness.hasCondition(job, "Failed", "True")
            || ownPods(of: job).contains {
                !Pod($0).isFinished && ObjectState.trouble($0) != nil
            }
    }

    private func ownPods(of workload: JSON) -> [JSON] {
        guard let object = workload["spec"]["selector"], object.objectValue != nil,
            // A selector that is none selects nothing.
            let selector = try? LabelSelector(object: object)
        else { return [] }
        return pods.filter {
            $0.objectNamespace == workload.objectNamespace
                && selector.matches($0["metadata"]["labels"])
        }
    }

    private func condition(_ type: String, of object: JSON) -> String {
        let found = Conditions(of: object)[type]
        return found["message"].stringValue ?? found["reason"].stringValue ?? ""
    }
}

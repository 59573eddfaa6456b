internal import ResourceModel

/// The steps that need the API.
extension Operator {
    func administer(_ step: Step, _ machine: Machine) throws {
        let node: String = machine.node
        let isSpare: Bool =
            intent.nodes.contains(node) && !monitor.strangers.contains(node)
            && intent.nodes.count > 1
        switch step.action {
        case .scale, .rollOut:
            if step.action == .scale {
                intent.replicas = intent.replicas % 3 + 1
            } else {
                intent.web += 1
            }
            try apply(
                Workloads.web(replicas: intent.replicas, version: intent.web),
                Workloads.deployments, "v\(intent.web) with \(intent.replicas) replicas")
        case .rollOutDatabase:
            intent.database += 1
            try apply(
                [
                    "metadata": ["name": "db"],
                    "spec": [
                        "template": Workloads.database(
                            version: intent.database, hasClaims: setup.hasClaims)["spec"][
                                "template"]
                            ?? .null
                    ],
                ], Workloads.statefulSets, "v\(intent.database)")
        case .rollOutModel where setup.hasModel:
            intent.model += 1
            try apply(Workloads.model(version: intent.model), Workloads.models, "v\(intent.model)")
        case .runJobs:
            for name in (0...step.milliseconds % 2).map({
                "job-\(Scheduler.shared.now / 1_000_000)-\($0)"
            }) {
                story.tell("create Job \(name)")
                try desk.request("POST", Workloads.jobs, Workloads.job(name), unless: 409)
                intent.jobs.insert(name)
            }
        case .deleteJobs:
            cluster.safety.causes.insert("work")
            for name in exchange(&intent.jobs, with: []).sorted() {
                story.tell("delete Job \(name)")
                try desk.request(
                    "DELETE", "\(Workloads.jobs)/\(name)?propagationPolicy=Background", unless: 404)
            }
        case .deletePods:
            story.tell("delete the pods of \(node)")
            cluster.safety.causes.insert(node)
            try desk.request("DELETE", Workloads.pods + "?fieldSelector=spec.nodeName%3D" + node)
        case .forceDelete:
            story.tell("delete the pods of web with --force")
            cluster.safety.causes.insert("web")
            try desk.request(
                "DELETE", Workloads.pods + "?gracePeriodSeconds=0&labelSelector=app%3Dweb")
        case .drain where isSpare && intent.cordoned == nil:
            cluster.safety.causes.insert(node)
            if try !desk.keelson(
                "drain \(node) --ignore-daemonsets --delete-emptydir-data --timeout 5s")
            {
                // It may have failed before the cordon, or the Node is yet to register.
                guard
                    try desk.request(
                        "PATCH", "\(Workloads.nodes)/\(node)", ["spec": ["unschedulable": true]],
                        unless: 404) != .null
                else { return }
            }
            intent.cordoned = node
        case .breakWebhook:
            story.tell("delete the pods of web while a webhook refuses new ones")
            cluster.safety.causes.insert("web")
            try desk.request("POST", Workloads.webhooks, Workloads.brokenWebhook, unless: 409)
            block(for: .seconds(1))
            try desk.request("DELETE", Workloads.pods + "?labelSelector=app%3Dweb")
            block(for: .seconds(5))
            try desk.request("DELETE", Workloads.webhooks + "/broken", unless: 404)
        case .uncordon: try uncordon()
        case .add:
            try join(
                cluster.add("a\(cluster.newHostNumber())", .agent), crashingAfter: step.crashPoint)
        case .remove where isSpare && machine.role == .agent: try remove(node)
        case .replace where machine.role == .agent ? isSpare : canSpare(machine):
            try replace(machine, crashingAfter: step.crashPoint)
        case .rotate: try desk.keelson("certificate rotate ca")
        case .finishRotation:
            hasVoidedCredentials = true
            if try desk.keelson("certificate rotate ca --finish") { intent.hasRetiredCA = true }
        case .rotateTokenKey:
            try desk.keelson("certificate rotate token-key")
            try desk.keelson("certificate rotate token-key --finish --force")
        default: break
        }
    }

    func uncordon() throws {
        guard let node = intent.cordoned else { return }
        cluster.safety.check(try Observation(desk, setup), intent, cluster.machines)
        story.tell("uncordon \(node)")
        try desk.request("PATCH", "\(Workloads.nodes)/\(node)", ["spec": ["unschedulable": false]])
        intent.cordoned = nil
    }

    private func apply(_ object: JSON, _ collection: String, _ change: String) throws {
        story.tell("apply \(object.itemName) \(change)")
        cluster.safety.causes.insert(object.itemName)
        try desk.request("PATCH", "\(collection)/\(object.itemName)", object)
    }
}

extension Step {
    /// Every other join and restore is cut short once, after so many jobs of its process.
    var crashPoint: Int { milliseconds.isMultiple(of: 2) ? .max : 1 + milliseconds % 499 }
}

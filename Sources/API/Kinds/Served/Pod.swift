internal import Objects
package import ResourceModel

extension KindDefinition {
    /// Containers that run together on one node.
    package static let pod = KindDefinition(
        "core.v1.Pod",
        columns: [
            .shown("Ready", "How many of its containers are ready.") {
                let summary = PodSummary($0, nowSeconds: 0)
                return "\(summary.readyCount)/\(summary.containerCount)"
            },
            .shown("Status", "The phase, or the reason it is not running.") {
                PodSummary($0, nowSeconds: 0).reason
            },
            Column("Restarts", "Number of container restarts.") { object, now in
                .string(PodSummary(object, nowSeconds: now).restarts)
            },
            .age,
            .text("IP", at: "status.podIP", priority: 1, absent: "<none>", "Its address."),
            .text("Node", at: "spec.nodeName", priority: 1, absent: "<none>", "Its node."),
            .text(
                "Nominated Node", at: "status.nominatedNodeName", priority: 1, absent: "<none>",
                "The node nominated by preemption."),
            .shown("Readiness Gates", priority: 1, "Number of satisfied readiness gates.") {
                $0.readinessGates
            },
        ],
        strategy: Strategy(
            setDefaults: { object in
                object["spec"]?.setPodSpecDefaults()
                object["spec"]?.setPodDefaults()
                // Each stands for the other. If they differ, the older field counts, as in Kubernetes.
                let first: JSON? = object["status"]["podIPs"][0]["ip"]
                if let address = object["status"]["podIP"], address != "" {
                    if address != first { object["status"]["podIPs"] = [["ip": address]] }
                } else if let first {
                    object.setDefault(first, at: "status.podIP")
                }
            },
            prepareForCreate: { object in
                // Not among the defaults, which would change a stored pod's spec in an update.
                object["spec"]?.setPodLevelResourceDefaults()
                let qosClass: String = Pod(object).spec.qosClass.rawValue
                object["status"] = ["phase": "Pending", "qosClass": .string(qosClass)]
                if object["spec"]["schedulingGates"][0] != nil {
                    var gated: JSON = [
                        "type": "PodScheduled", "status": "False", "reason": "SchedulingGated",
                        "message": "Scheduling is blocked due to non-empty scheduling gates",
                    ]
                    gated["lastTransitionTime"] = object["metadata"]["creationTimestamp"]
                    object["status"]["conditions"] = [gated]
                }
                object.copyAppArmorAnnotations()
            },
            validate: { object, old in
                Findings.collect { findings in
                    findings.appArmorAnnotations(object, old: old)
                    if let old { return findings.podUpdate(object, old) }
                    findings.podSpec("spec", object["spec"])
                }
            },
            selectableFields: { object in
                let paths = [
                    "spec.nodeName", "spec.restartPolicy", "spec.schedulerName",
                    "spec.serviceAccountName", "status.phase", "status.podIP",
                    "status.nominatedNodeName",
                ]
                let isHost = object.value(at: "spec.hostNetwork") == true
                return paths.map { ($0, object.value(at: $0).stringValue ?? "") }
                    + [("spec.hostNetwork", "\(isHost)")]
            },
            deletionGraceSeconds: { object in
                // Nobody runs a pod without a node, and nothing is left of one that has ended.
                if Pod(object).isFinished || object["spec"]["nodeName"].isUnset { return 0 }
                return object["spec"]["terminationGracePeriodSeconds"].integerValue ?? 30
            }))
}

extension JSON {
    fileprivate var readinessGates: String {
        let gates = value(at: "spec.readinessGates").arrayValue ?? []
        guard !gates.isEmpty else { return "<none>" }
        let conditions = Conditions(of: self)
        let holding = gates.filter { conditions.isTrue($0["conditionType"].string) }
        return "\(holding.count)/\(gates.count)"
    }
}

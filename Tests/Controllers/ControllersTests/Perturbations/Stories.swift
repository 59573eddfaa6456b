import Foundation
import ModelPlanning
import Planning
import ResourceModel

extension Story {
    static let all = [
        deployment, replicaSet, statefulSet, daemonSet, job, cronJob, endpointSlices, garbage,
        nodeLifecycle, modelDeployment,
    ]

    static func many(_ count: Int, _ line: String) -> [String] {
        Array(repeating: line, count: count)
    }

    static func template(_ image: String, _ labels: JSON = ["app": "web"]) -> JSON {
        [
            "metadata": ["labels": labels],
            "spec": ["containers": [["name": "c", "image": .string(image)]]],
        ]
    }

    static let deployment = Story(
        testDescription: "a deployment that is rolled over and deleted",
        planners: [DeploymentPlanner(), ReplicaSetPlanner(), GarbageCollector()],
        steps: [
            Step(
                act: { stage in
                    try await stage.create([
                        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": ["name": "web"],
                        "spec": [
                            "replicas": 2, "selector": ["matchLabels": ["app": "web"]],
                            "template": template("web:1"),
                        ],
                    ])
                },
                expected: ["Deployment 2/2", "ReplicaSet of Deployment 2/2"]
                    + many(2, "Pod of ReplicaSet Running")),
            Step(
                act: { stage in
                    try await stage.patch(
                        .deployment, "web", ["spec": ["template": template("web:2")]])
                },
                expected: [
                    "Deployment 2/2", "ReplicaSet of Deployment 0/0",
                    "ReplicaSet of Deployment 2/2",
                ] + many(2, "Pod of ReplicaSet Running")),
            Step(
                act: { try await $0.delete(.deployment, "web", "Foreground") }, expected: []),
        ])

    static let replicaSet = Story(
        testDescription: "a replica set that is scaled and leaves its pods",
        planners: [ReplicaSetPlanner(), GarbageCollector()],
        steps: [
            Step(
                act: { stage in
                    try await stage.create([
                        "apiVersion": "apps/v1", "kind": "ReplicaSet", "metadata": ["name": "web"],
                        "spec": [
                            "replicas": 3, "selector": ["matchLabels": ["app": "web"]],
                            "template": template("web:1"),
                        ],
                    ])
                },
                expected: ["ReplicaSet 3/3"] + many(3, "Pod of ReplicaSet Running")),
            Step(
                act: { try await $0.patch(.replicaSet, "web", ["spec": ["replicas": 1]]) },
                expected: ["ReplicaSet 1/1", "Pod of ReplicaSet Running"]),
            Step(
                act: { try await $0.delete(.replicaSet, "web", "Orphan") },
                expected: ["Pod Running"]),
            Step(act: { try await $0.deleteAll(.pod) }, expected: []),
        ])

    static let job = Story(
        testDescription: "jobs that are deleted when they have succeeded, and while they run",
        planners: [JobPlanner(), GarbageCollector()],
        steps: [
            Step(
                act: { try await $0.create(job("pi", ["succeeds": "yes"])) },
                expected: ["Job succeeded 3"] + many(3, "Pod of Job Succeeded")),
            Step(act: { try await $0.delete(.job, "pi", "Background") }, expected: []),
            Step(
                act: { try await $0.create(job("long", [:])) },
                expected: ["Job"] + many(2, "Pod of Job Running")),
            Step(act: { try await $0.delete(.job, "long", "Background") }, expected: []),
        ])

    private static func job(_ name: String, _ labels: JSON) -> JSON {
        var pods = template("pi:1", labels)
        pods["spec"]["restartPolicy"] = "Never"
        return [
            "apiVersion": "batch/v1", "kind": "Job", "metadata": ["name": .string(name)],
            "spec": ["completions": 3, "parallelism": 2, "template": pods],
        ]
    }

    /// Its times have passed already: the clock begins on 15 January 2027.
    static let cronJob = Story(
        testDescription: "a cron job whose next job takes the place of the last, and that is held",
        planners: [CronJobPlanner()],
        steps: [
            Step(
                act: { stage in
                    let jobs = job("tidy", [:])["spec"] ?? .emptyObject
                    try await stage.create([
                        "apiVersion": "batch/v1", "kind": "CronJob", "metadata": ["name": "tidy"],
                        "spec": [
                            "schedule": "0 0 1 1 *", "concurrencyPolicy": "Replace",
                            "jobTemplate": ["spec": jobs],
                        ],
                        "status": ["lastScheduleTime": "2026-06-01T00:00:00Z"],
                    ])
                },
                expected: ["CronJob", "Job of CronJob"]),
            Step(
                act: { try await $0.patch(.cronJob, "tidy", ["spec": ["schedule": "0 0 9 1 *"]]) },
                expected: ["CronJob", "Job of CronJob"]),
            Step(
                act: { try await $0.patch(.cronJob, "tidy", ["spec": ["suspend": true]]) },
                expected: ["CronJob", "Job of CronJob"]),
        ])

    static let endpointSlices = Story(
        testDescription: "a service whose pods come and go",
        planners: [EndpointSlicePlanner(), GarbageCollector()],
        steps: [
            Step(
                act: { stage in
                    try await stage.create([
                        "apiVersion": "v1", "kind": "Service", "metadata": ["name": "web"],
                        "spec": ["selector": ["app": "web"], "ports": [["port": 80]]],
                    ])
                    for name in ["a", "b", "c"] {
                        try await stage.create(pod(name))
                    }
                },
                expected: ["EndpointSlice of Service 3 endpoints", "Service"]
                    + many(3, "Pod Running")),
            Step(
                act: { try await $0.delete(.pod, "b") },
                expected: ["EndpointSlice of Service 2 endpoints", "Service"]
                    + many(2, "Pod Running")),
            Step(
                act: { stage in
                    try await stage.delete(.service, "web")
                    try await stage.deleteAll(.pod)
                },
                expected: []),
        ])

    private static let configMap = GroupVersionKind(group: "", version: "v1", kind: "ConfigMap")

    /// a owns b, b owns c; d owns e.
    static let garbage = Story(
        testDescription: "owners that are deleted in each way",
        planners: [GarbageCollector()], watched: [configMap],
        steps: [
            Step(
                act: { stage in
                    var owner: Resource?
                    for name in ["a", "b", "c", "d", "e"] {
                        if name == "d" { owner = nil }
                        var object: JSON = [
                            "apiVersion": "v1", "kind": "ConfigMap",
                            "metadata": ["name": .string(name)],
                        ]
                        if let owner {
                            object["metadata"]["ownerReferences"] = [owner.controllerReference]
                        }
                        try await stage.create(object)
                        owner = try await stage.objects(of: configMap).first { $0.name == name }
                    }
                },
                expected: many(2, "ConfigMap") + many(3, "ConfigMap of ConfigMap")),
            Step(
                act: { stage in
                    try await stage.delete(configMap, "a", "Foreground")
                    try await stage.delete(configMap, "d", "Orphan")
                },
                expected: ["ConfigMap"]),
            Step(act: { try await $0.delete(configMap, "e") }, expected: []),
        ])

    static let nodeLifecycle = Story(
        testDescription: "a node that falls silent, comes back and is deleted",
        planners: [ImpatientNodePlanner()],
        steps: [
            Step(
                act: { stage in
                    try await stage.create(lease(renewed: wrong))
                    try await stage.create([
                        "apiVersion": "v1", "kind": "Node",
                        // The story sees no other node, and a cluster that is all down evicts nothing.
                        "metadata": ["labels": ["node.kubernetes.io/exclude-disruption": ""]],
                        "status": ready(at: wrong),
                    ])
                },
                expected: ["Lease", "Node ready True taints 0"]),
            Step(
                act: { stage in
                    try await stage.create(pod("goes", on: stage.namespace, tolerationSeconds: 0))
                    try await stage.create(pod("stays", on: stage.namespace))
                },
                expected: ["Lease", "Node ready True taints 0"] + many(2, "Pod Running")),
            Step(
                act: { stage in
                    try await stage.patch(.node, "", ["status": ready(at: silent)], status: true)
                    try await stage.patch(.leaseResource, "", lease(renewed: silent))
                },
                expected: ["Lease", "Node ready Unknown taints 2", "Pod Running"]),
            Step(
                act: { stage in
                    try await stage.patch(.leaseResource, "", lease(renewed: wrong))
                    try await stage.patch(.node, "", ["status": ready(at: wrong)], status: true)
                },
                expected: ["Lease", "Node ready True taints 0", "Pod Running"]),
            Step(
                act: { stage in
                    try await stage.delete(.leaseResource, "")
                    try await stage.delete(.node, "")
                },
                expected: []),
        ])

    /// What a node with a wrong clock writes; that does not matter.
    private static let wrong = "2001-01-01T00:00:00Z"
    /// By this `ImpatientNodePlanner` knows a node that is to have fallen silent.
    private static let silent = "2020-01-01T00:00:00Z"

    private static func ready(at time: String) -> JSON {
        [
            "conditions": [
                [
                    "type": "Ready", "status": "True", "reason": "r", "message": "m",
                    "lastHeartbeatTime": .string(time), "lastTransitionTime": .string(wrong),
                ]
            ]
        ]
    }

    private static func lease(renewed time: String) -> JSON {
        [
            "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
            "spec": ["renewTime": .string(time.replacingOccurrences(of: "Z", with: ".000000Z"))],
        ]
    }

    private static func pod(
        _ name: String, on node: String? = nil, tolerationSeconds: Int64? = nil
    ) -> JSON {
        var pod: JSON = [
            "apiVersion": "v1", "kind": "Pod",
            "metadata": ["name": .string(name), "labels": ["app": "web"]],
            "spec": ["containers": [["name": "c", "image": "x"]]],
        ]
        guard let node else { return pod }
        pod["spec"]["nodeName"] = .string(node)
        var toleration: JSON = ["operator": "Exists", "effect": "NoExecute"]
        toleration["tolerationSeconds"] = tolerationSeconds.map { .integer($0) }
        pod["spec"]["tolerations"] = [toleration]
        return pod
    }

    static let modelDeployment = Story(
        testDescription: "a model that is served, replaced and deleted",
        planners: [
            ModelDeploymentPlanner(), ModelPlanner(), DeploymentPlanner(), ReplicaSetPlanner(),
            GarbageCollector(),
        ],
        steps: [
            Step(
                act: { stage in
                    try await stage.create(model("1"))
                    try await stage.create([
                        "apiVersion": "models.keelson.dev/v1alpha1", "kind": "ServingRuntime",
                        "metadata": ["name": "python"],
                        "spec": [
                            "supportedModelFormats": [["name": "logreg", "autoSelect": true]],
                            "containers": [["name": "server", "image": "x", "command": ["x"]]],
                        ],
                    ])
                    try await stage.create([
                        "apiVersion": "models.keelson.dev/v1alpha1", "kind": "ModelDeployment",
                        "metadata": ["name": "iris"],
                        "spec": [
                            "model": ["name": "iris"], "replicas": 1,
                            "rollout": ["verifySeconds": 0, "fallbackSeconds": 0],
                        ],
                    ])
                },
                expected: ["Model", "ControllerRevision of ModelDeployment"] + serving),
            Step(
                act: { try await $0.create(model("2")) },
                expected: many(2, "Model") + many(2, "ControllerRevision of ModelDeployment")
                    + serving),
            Step(
                act: { stage in
                    try await stage.delete(.modelDeployment, "iris")
                    try await stage.deleteAll(.model)
                    try await stage.deleteAll(.servingRuntime)
                },
                expected: []),
        ])

    private static let serving = [
        "Deployment of ModelDeployment 1/1", "ModelDeployment 1/1", "Pod of ReplicaSet Running",
        "ReplicaSet of Deployment 1/1", "Service of ModelDeployment", "ServingRuntime",
    ]

    private static func model(_ version: String) -> JSON {
        [
            "apiVersion": "models.keelson.dev/v1alpha1", "kind": "Model",
            "metadata": ["name": .string("iris-\(version)")],
            "spec": [
                "modelName": "iris", "version": .string(version), "format": ["name": "logreg"],
                "uri": .string("data:,\(version)"),
            ],
        ]
    }
}

/// Looks at nodes with a clock that is hours ahead once they say so: nobody here waits
/// until a silence has become long.
private struct ImpatientNodePlanner: Planner {
    static let name = NodeLifecyclePlanner.name
    static let reads = NodeLifecyclePlanner.reads

    private let planner = NodeLifecyclePlanner(gracePeriodSeconds: 3_600)

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        planner.keys(affectedBy: object, in: observed)
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        // One of the two may not have been heard of: the later one tells.
        let place = ObjectKey(NodeLifecyclePlanner.leaseNamespace, reference.name)
        let lease = observed[.leaseResource][place]
        let node = observed.object(reference)
        let isByLease = (lease?.version ?? 0) > (node?.version ?? 0)
        let time =
            isByLease
            ? lease?.json.value(at: "spec.renewTime").stringValue
            : node?.json["status"]["conditions"][0]["lastHeartbeatTime"].stringValue
        let isSilent = time?.hasPrefix("2020") ?? false
        return planner.plan(
            reference, in: observed, at: isSilent ? now.adding(seconds: 7_200) : now)
    }
}

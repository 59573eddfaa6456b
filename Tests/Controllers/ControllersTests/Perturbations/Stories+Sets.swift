import Planning
import ResourceModel

/// Sets whose pods each have a place of their own: a number or a node. One pod of each suffices:
/// what is tried is how another takes its place.
extension Story {
    static let statefulSet = Story(
        testDescription: "a stateful set that gets another version and is deleted",
        planners: [StatefulSetPlanner(), GarbageCollector()],
        steps: [
            Step(
                act: { stage in
                    try await stage.create([
                        "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": ["name": "web"],
                        "spec": [
                            "replicas": 1, "selector": ["matchLabels": ["app": "web"]],
                            "template": template("web:1"),
                        ],
                    ])
                },
                expected: stateful + ["ControllerRevision of StatefulSet"]),
            Step(
                act: { stage in
                    try await stage.patch(
                        .statefulSet, "web", ["spec": ["template": template("web:2")]])
                },
                expected: stateful + many(2, "ControllerRevision of StatefulSet")),
            Step(act: { try await $0.delete(.statefulSet, "web") }, expected: []),
        ])

    private static let stateful = ["StatefulSet 1/1", "Pod of StatefulSet Running"]

    static let daemonSet = Story(
        testDescription: "a daemon set that gets another version and is deleted with its node",
        planners: [DaemonSetPlanner(), GarbageCollector()],
        steps: [
            Step(
                act: { stage in
                    try await stage.create([
                        "apiVersion": "v1", "kind": "Node", "metadata": [:],
                        "status": ["conditions": [["type": "Ready", "status": "True"]]],
                    ])
                    try await stage.create([
                        "apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": ["name": "web"],
                        "spec": [
                            "selector": ["matchLabels": ["app": "web"]],
                            "template": template("web:1"),
                        ],
                    ])
                },
                expected: daemon + ["ControllerRevision of DaemonSet"]),
            Step(
                act: { stage in
                    try await stage.patch(
                        .daemonSet, "web", ["spec": ["template": template("web:2")]])
                },
                expected: daemon + many(2, "ControllerRevision of DaemonSet")),
            Step(
                act: { stage in
                    try await stage.delete(.daemonSet, "web")
                    try await stage.delete(.node, "")
                },
                expected: []),
        ])

    private static let daemon = [
        "DaemonSet", "Node ready True taints 0", "Pod of DaemonSet Running",
    ]
}

import Planning
import PodModel
import ResourceModel
import Runtimes
import TestThreads
import Testing

/// Small objects that ask for much by multiplying two of their fields, which no single value shows.
@Suite(.ownThreads) struct ExpansionTests {
    private static func many(_ count: Int, _ item: (Int) -> JSON) -> JSON {
        .array((0..<count).map(item))
    }

    @Test func `what controllers write stays bounded`() throws {
        let world = try World()
        let long = JSON.string(Extremes.long)
        let placeholders = { (word: String) in
            JSON.string(String(repeating: "{{.\(word)}}", count: 2_000))
        }
        let containers = Self.many(1_000) { ["name": .string("c\($0)"), "image": "c:1"] }
        let cases: [(kind: String, name: String, fields: [String: JSON], refusal: Bool)] = [
            (
                "ReplicaSet", "set",
                [
                    "spec.replicas": 500,
                    "spec.template.metadata.annotations": ["a": long, "b": long],
                ], false
            ),
            (
                "StatefulSet", "db",
                [
                    "spec.replicas": 500,
                    "spec.template.metadata.annotations": ["a": long, "b": long],
                ], false
            ),
            (
                "Job", "plain",
                [
                    "spec.completions": 500, "spec.parallelism": 500,
                    "spec.template.metadata.annotations": ["a": long, "b": long],
                ], false
            ),
            (
                "ModelDeployment", "iris",
                [
                    "spec.model": [
                        "uri": .string("data:," + Extremes.long), "format": ["name": "f"],
                    ], "spec.args": [placeholders("URI")],
                ], true
            ),
            (
                "ModelDeployment", "iris",
                [
                    "spec.env": [["name": "A", "value": long]],
                    "spec.template.spec.containers": containers,
                ], true
            ),
            (
                "InferenceService", "service",
                [
                    "metadata.annotations.a": long,
                    "spec.predictor.model.args": [placeholders("Annotations.a")],
                ], true
            ),
        ]
        for (kind, name, fields, refusal) in cases {
            var object = try #require(
                world.samples.first {
                    $0["kind"] == .string(kind) && $0["metadata"]["name"] == .string(name)
                })
            for (path, value) in fields { object.setValue(value, at: path) }
            let consumers = Consumers(
                of: object, try #require(world.resource(of: object)), in: world)
            try consumers.run()
            #expect(
                !refusal
                    || consumers.plans.contains {
                        $0.actions.contains {
                            ($0.status ?? .null).encodedText.contains("exceed 4 MiB")
                        }
                    }, "\(kind)")
        }
    }

    @Test func `a volume's files stay bounded`() {
        let pod: JSON = ["metadata": ["annotations": ["a": .string(Extremes.long)]]]
        let items = Self.many(1_100) {
            [
                "path": .string("p\($0)"), "key": "k",
                "fieldRef": ["fieldPath": "metadata.annotations['a']"],
            ]
        }
        var sources = VolumeSources()
        sources.configMaps = ["m": ["k": Array(Extremes.long.utf8)]]
        for volume: JSON in [
            ["downwardAPI": ["items": items]], ["configMap": ["name": "m", "items": items]],
            ["projected": ["sources": Self.many(1_100) { _ in ["configMap": ["name": "m"]] }]],
        ] {
            let failure = #expect(throws: ConfigurationFailure.self) {
                try VolumeContent(volume, of: pod, sources, PodSurroundings())
            }
            #expect(failure?.description.contains("64 MiB") == true)
        }
    }

    @Test func `a subPathExpr expands to no more than a path`() throws {
        let container: JSON = [
            "command": ["c"], "env": [["name": "A", "value": .string(Extremes.long)]],
            "volumeMounts": [["name": "v", "subPathExpr": "$(A)"]],
        ]
        let environment = try ContainerEnvironment(of: container, in: [:], PodSurroundings())
        #expect(throws: ConfigurationFailure.self) {
            try ContainerSpec(
                container, of: [:], attempt: 0, environment,
                PodGround(sandboxID: "s", volumes: ["v": "/v"], logFolder: "/l"))
        }
    }

    @Test func `requests whose sum overflows fit no node`() throws {
        let world = try World()
        var pod = world.samples[0]
        pod["spec"] = [
            "containers": Self.many(2) {
                ["name": .string("c\($0)"), "resources": ["requests": ["memory": "7Ei"]]]
            }
        ]
        pod["status"] = ["phase": "Pending"]
        let plans = Consumers(of: pod, try #require(world.resource(of: pod)), in: world).plans
        #expect(plans.contains { $0.description.contains("Insufficient memory") })
    }
}

extension Action {
    fileprivate var status: JSON? {
        if case .updateStatus(_, let status, _) = self { status } else { nil }
    }
}

import ModelClient
import ModelKinds
import Objects
import ResourceModel
import Testing

@Suite struct ModelClientTests {
    private let source: JSON = [
        "modelName": "m", "format": ["name": "python"], "uri": "f", "sizeBytes": 1,
        "sha256": .string(String(repeating: "a", count: 64)),
    ]

    @Test(arguments: [
        ("a", true, "m-1"), ("b", true, "m-2"), (nil, true, "m-1"), (nil, false, "m-2"),
    ])
    func `another example makes another version`(example: String?, hasServed: Bool, name: String) {
        var spec = ModelsV1alpha1.ModelSpec(source)
        spec.example.data = "a"
        var first = VersionChoice(spec, among: [], for: .absent).model
        if hasServed { first.json["status"] = ["firstServedTime": "2026-01-01T00:00:00Z"] }
        spec.json["example"] = example.map { ["data": .string($0)] }
        #expect(VersionChoice(spec, among: [first], for: .absent).model.name == name)
    }

    @Test(arguments: [0.01, 2.6, 100])
    func `batches grow however slow a call is`(seconds: Double) {
        var size = BatchSize(timeout: nil)
        for _ in 0..<4 { size.record(elapsed: .seconds(seconds), responseBytes: 100) }
        #expect(size.bytes == 1 << 20)
    }

    @Test(arguments: [(0.001, 1), (1, 3), (2, 60)] as [(Double, Int)])
    func `a batch of slow rows ends before the timeout`(secondsPerRow: Double, timeout: Int) {
        var size = BatchSize(timeout: .seconds(timeout))
        for _ in 0..<20 {
            let elapsed = Duration.seconds(secondsPerRow * Double((size.bytes + 255) / 256))
            #expect(elapsed < .seconds(timeout))
            size.record(elapsed: elapsed, responseBytes: 100)
        }
    }

    @Test func `the limit of the flag holds for one version, and that of a manifest stays`() {
        var draft = DeploymentDraft(name: "m", format: "python")
        draft.changeLimit = 5
        var object = ModelsV1alpha1.ModelDeployment(draft.applied(to: .absent, now: ""))
        #expect(object.spec.rollout.maxChangedPercent == 5)
        draft.changeLimit = nil
        #expect(draft.applied(to: object, now: "")["spec"]["rollout"]["maxChangedPercent"] == nil)
        object.spec.rollout.maxChangedPercent = 7
        #expect(draft.applied(to: object, now: "")["spec"]["rollout"]["maxChangedPercent"] == 7)
    }

    @Test(arguments: [
        ("s3://b/m.joblib", true, "", true), ("s3://b/m.gguf", false, "", false),
        ("s3://b/m.joblib", true, "s3://b/m.joblib", false), ("models:/m@best", true, "", false),
    ])
    func `a new URI for the Python server becomes a Model`(
        uri: String, isPython: Bool, served: String, makesModel: Bool
    ) {
        var draft = DeploymentDraft(name: "m", format: "sklearn")
        draft.usesPythonServer = isPython
        let present = ModelsV1alpha1.ModelDeployment(["spec": ["model": ["uri": .string(served)]]])
        let version = draft.select(.init(["uri": .string(uri)]), over: present) { [] }
        #expect(version?.model.spec.uri == (makesModel ? uri : nil))
        #expect(draft.model.uri == (makesModel ? "" : uri))
    }

    @Test(
        arguments: [
            (SourceContent.sha256("old"), "4"), (.sha256("new"), "5"), (.unknown, "5"),
            (.commit("c"), "5"),
        ], [true, false])
    func `the same URI is a new version unless its content is known to be the same`(
        expected: (SourceContent, String), hasModel: Bool
    ) {
        var draft = DeploymentDraft(name: "m", format: "sklearn")
        (draft.usesPythonServer, draft.content, draft.fetched) = (hasModel, expected.0, "old")
        let own: JSON =
            hasModel ? ["name": "m", "version": "4"] : ["uri": "https://h/m", "version": "4"]
        let model: JSON = [
            "spec": ["modelName": "m", "version": "4", "uri": "https://h/m"],
            "status": ["sha256": "old"],
        ]
        _ = draft.select(.init(["uri": "https://h/m"]), over: .init(["spec": ["model": own]])) {
            [.init(model)]
        }
        #expect(draft.model.version == expected.1)
        #expect(draft.isRefetched == (expected.1 == "5"))
    }

    @Test func `an export has the serving revision, with its commit and its lock`() throws {
        let export = try ModelExport(
            .init([
                "metadata": ["name": "m"], "spec": ["replicas": 2, "model": ["uri": "hf://o/bad"]],
            ]),
            revision: .init([
                "spec": ["model": ["uri": "hf://o/good", "format": ["name": "classifier"]]]
            ]), model: .absent,
            environment: RevisionEnvironment(["data": ["KEELSON_LOCK": "# python 3.12\na==1"]]),
            template: .init(["spec": ["volumes": [ModelVolume(uri: "hf://o/good:c1").json]]]),
            pods: [])
        #expect(
            export.model.spec.uri == "hf://o/good:c1" && export.model.spec.python.version == "3.12")
        #expect(KindDefinition.model.strategy.validate(export.model.json, nil).isEmpty)
        #expect(
            export.deployment.spec.json == ["replicas": 2, "model": ["name": "m", "version": "1"]])
    }
}

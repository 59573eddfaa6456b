import ModelKinds
import ResourceModel
import Testing

@Suite struct ModelKindTests {
    private func kind(_ name: String) -> KindDefinition {
        ModelAPI.kinds.first { $0.kind == name }!
    }

    private func errors(_ kind: KindDefinition, _ object: JSON, was old: JSON? = nil) -> [String] {
        func defaulted(_ object: JSON) -> JSON {
            var object = object
            kind.strategy.setDefaults(&object)
            return object
        }
        return kind.strategy.validate(defaulted(object), old.map(defaulted)).map(\.text)
    }

    @Test func `a model deployment names its model or its files`() {
        let deployment = kind("ModelDeployment")
        func found(_ model: JSON) -> [String] { errors(deployment, ["spec": ["model": model]]) }
        #expect(found(["name": "iris"]) == [])
        #expect(found(["uri": "s3://models/iris", "format": ["name": "onnx"]]) == [])
        #expect(
            found([:]) == [
                "spec.model.name: Required value: a model is given by its name or by a uri"
            ])
        #expect(
            found(["uri": "ftp://x/y", "format": ["name": "onnx"]]) == [
                #"spec.model.uri: Invalid value: "ftp://x/y": its scheme must be one of file, "#
                    + "https, http, hf, s3, pvc, oci, gs, upload"
            ])
    }

    @Test func `the hash of a model is 64 digits, its volume nobody else's`() {
        let deployment = kind("ModelDeployment")
        let model: JSON = ["uri": "file:///a", "format": ["name": "onnx"], "sha256": "abc"]
        #expect(
            errors(deployment, ["spec": ["model": model]]) == [
                #"spec.model.sha256: Invalid value: "abc": must be 64 lower-case hexadecimal "#
                    + "digits"
            ])
        let runtime = kind("ServingRuntime")
        func container(_ mount: String) -> JSON {
            [
                "name": "a", "image": "a",
                "volumeMounts": [["name": .string(mount), "mountPath": "/mnt/models"]],
            ]
        }
        func found(_ mount: String, _ volumes: JSON) -> [String] {
            let formats: JSON = [["name": "onnx"]]
            return errors(
                runtime,
                [
                    "spec": [
                        "supportedModelFormats": formats, "containers": [container(mount)],
                        "volumes": volumes,
                    ]
                ])
        }
        #expect(found("model", []) == [])
        #expect(found("other", []).count == 1)
        #expect(
            found("model", [["name": "model", "emptyDir": .emptyObject]]) == [
                "spec.volumes: Forbidden: `model` is the volume with the model"
            ])
    }

    @Test func `a model's table shows where it comes from`() {
        let model = kind("Model")
        let object: JSON = [
            "metadata": ["name": "iris-2"],
            "spec": [
                "modelName": "iris", "version": "2", "format": ["name": "onnx"],
                "uri": "file:///a", "lineage": ["parents": ["iris-1", "iris-0"]],
            ],
            "status": ["phase": "Ready", "sha256": "ab"],
        ]
        let cells = model.columns.filter { $0.name != "Age" }.map { $0.cell(object, 0) }
        #expect(
            cells == ["iris", "onnx", "2", "Ready", "iris-1,iris-0", "file:///a", "ab"])
        let bare: JSON = ["metadata": ["name": "rose"], "spec": ["sha256": "cd"]]
        let other = model.columns.filter { $0.name != "Age" }.map { $0.cell(bare, 0) }
        #expect(other == ["rose", "", "", "", "<none>", "", "cd"])
    }

    @Test func `another file is another version of a model`() {
        let spec: JSON = [
            "format": ["name": "onnx"], "version": "1", "uri": "file:///models/iris",
            "sha256": .string(String(repeating: "a", count: 64)),
        ]
        let model = kind("Model")
        #expect(errors(model, ["spec": spec]) == [])
        var moved: JSON = ["spec": spec]
        moved.setValue("file:///models/other", at: "spec.uri")
        #expect(
            errors(model, moved, was: ["spec": spec]) == [
                #"spec.uri: Invalid value: "file:///models/other": field is immutable"#
            ])
    }

    @Test func `an upload belongs to its Model, and keeps its size and digest`() {
        let model: JSON = [
            "metadata": ["name": "a-1"],
            "spec": [
                "version": "1", "format": ["name": "onnx"], "uri": "upload://a-1/a.onnx",
                "sha256": .string(String(repeating: "0", count: 64)), "sizeBytes": 5,
            ],
        ]
        #expect(errors(kind("Model"), model) == [])
        let changes: [(String, JSON?)] = [
            ("uri", "upload://other/a.onnx"), ("uri", "s3://a/b"), ("sha256", nil),
            ("sizeBytes", nil), ("sizeBytes", -1),
        ]
        for (field, value) in changes {
            var changed = model
            changed["spec"][field] = value
            #expect(errors(kind("Model"), changed).count == 1, "\(field)")
        }
        var smaller = model
        smaller["spec"]["sizeBytes"] = 1
        #expect(errors(kind("Model"), smaller, was: model).first?.contains("immutable") == true)
        let inline: JSON = ["uri": "upload://a-1/a.onnx", "format": ["name": "onnx"]]
        #expect(errors(kind("ModelDeployment"), ["spec": ["model": inline]]).count == 1)
    }

    @Test(arguments: [true, false])
    func `each built-in runtime is valid, and pinned`(runsImages: Bool) {
        for runtime in BuiltInRuntimes.all(runsImages: runsImages) {
            #expect(errors(kind("ClusterServingRuntime"), runtime) == [])
            let image = runtime["spec"]["containers"][0]["image"].stringValue
            #expect(
                (image?.split(separator: ":").dropFirst().last?.contains(where: \.isNumber) == true)
                    == runsImages)
        }
    }

    @Test(arguments: ["numpy", "numpy>=2", "--index-url==x", "a==1 b==2", "a @ file:///x==1"])
    func `a Python package has a name and one version`(package: String) {
        var runtime =
            BuiltInRuntimes.all(runsImages: false).first { $0["spec"]["pythonPackages"] != nil }
            ?? .null
        runtime["spec"]["pythonPackages"] = [.string(package)]
        #expect(errors(kind("ServingRuntime"), runtime).count == 1)
    }
}

internal import Kinds
internal import Objects
package import ResourceModel

/// The server of the built-in Python runtimes, the package `keelson_serve`. A pod gets its source, the
/// revision's lock and its example from the revision's ConfigMap (docs/internals/formats/models.md).
package enum PythonServer {
    /// An emptyDir for environments. A Keelson node puts the namespace's cache in its place.
    package static let cacheVolume: String = "python-cache"
    /// The model does not load with any lock, or the server refuses it. Neither is likely to pass.
    package static let loadFailedCode: Int = 3
    package static let refusedCode: Int = 4
    package static let lockBytesMax: Int = 121_000
    package static let schemaBytesMax: Int = 80_000
    package static let examplePath: String = "/keelson/example"
    package static let baselinePath: String = "/keelson/baseline"
    /// Begins each line of a replica's log that names a step of its start.
    package static let stepPrefix: String = "Starting: "
    /// Of `spec.example.data` as a JSON string. All must fit in a ConfigMap's 1 MiB.
    package static let exampleBytesMax: Int = 450_000
    private static let baselineBytesMax: Int = 320_000

    package static let command: [String] = [
        "python3", "-c", "import os; exec(os.environ['KEELSON_MODULE___init__'])",
    ]

    package static func isUsed(by container: JSON?) -> Bool {
        Container(container ?? .null).command.dropFirst(2).first == command[2]
    }

    static func warnings(
        of deployment: ModelsV1alpha1.ModelDeployment, old: ModelsV1alpha1.ModelDeployment
    ) -> [String] {
        let spec: ModelsV1alpha1.ModelDeploymentSpec = deployment.spec
        var warnings: [String] = []
        if !spec.example.data.isEmpty, !spec.model.name.isEmpty,
            spec.model.json != old.spec.model.json
        {
            warnings.append(
                "spec.example applies to every version that has no example of its own; move it to the Model's spec.example"
            )
        }
        if spec.rollout.compare == false, spec.rollout.maxChangedPercent != nil {
            warnings.append(
                "spec.rollout.maxChangedPercent has no effect while spec.rollout.compare is false")
        }
        if spec.rollout.compare == false, spec.rollout.tolerancePercent != nil {
            warnings.append(
                "spec.rollout.tolerancePercent has no effect while spec.rollout.compare is false")
        }
        return warnings
    }

    static func validate(example: JSON?, _ findings: inout Findings) {
        for (field, most) in [
            ("data", exampleBytesMax), ("baseline", baselineBytesMax), ("expectedColumn", 1_000),
            ("types", schemaBytesMax),
        ] where example[field]?.encoded.count ?? 0 > most {
            findings.forbidden("spec.example." + field, "may have at most \(most) bytes")
        }
        for field in ["expectedColumn", "types"]
        where example[field] != nil && example["data"] == nil {
            findings.forbidden("spec.example." + field, "needs spec.example.data")
        }
        findings.modelInputs(
            "spec.example.types", ModelsV1alpha1.ModelExample(example ?? .null).types)
        findings.range("spec.example.maxChangedPercent", example["maxChangedPercent"], 0...100)
    }
}

extension ObjectSchema {
    static let modelExample = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelExample", "Rows that each replica must answer.",
        [
            Field(1, "data", .text, "CSV, JSON or JSON Lines, with or without expected answers."),
            Field(2, "expectedColumn", .text, "The column with the expected answers, or `none`."),
            Field(3, "baseline", .text, "Deprecated: the controller asks the serving version."),
            Field(4, "maxChangedPercent", .int32, "Deprecated: use spec.rollout.maxChangedPercent.")
                .keepingZero,
            Field(
                5, "types", .list(.object(.modelInput)),
                "The types that some of its columns had in training."),
        ])

    static let modelQuery = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelQuery", "A question to a replica.",
        [
            Field(
                1, "type", .oneOf("Baseline", "Health", "Report"),
                "Its answers for a new revision, the state of its workers, or what it found at its start."
            ),
            Field(
                2, "revision", .text,
                "The revision whose ConfigMap gets the response."),
            Field(
                3, "pod", .text,
                "The pod that is asked."),
        ])
}

internal import Kinds
internal import Objects
package import ResourceModel

/// The server of the built-in Python runtimes, the package `keelson_serve`. A pod gets its source, the
/// revision's lock and its example from the revision's ConfigMap (docs/internals/formats/models.md).
package enum PythonServer {
    /// An emptyDir for environments. A Keelson node puts the namespace's cache in its place.
    package static let cacheVolume: String = "python-cache"
    package static let lockKey: String = "KEELSON_LOCK"
    /// The stable revision's lock, which is tried first if the requirements are the same.
    package static let previousLockKey: String = "KEELSON_PREVIOUS_LOCK"
    /// On the ConfigMap: why the lock could not be read from the pod.
    package static let problemAnnotation: String = "models.keelson.dev/lock-problem"
    package static let examplePath: String = "/keelson/example"
    package static let baselinePath: String = "/keelson/baseline"
    /// Of `spec.example.data` as a JSON string. All must fit in a ConfigMap's 1 MiB.
    package static let exampleBytesMax: Int = 450_000
    private static let baselineBytesMax: Int = 320_000
    /// A variable holds 128 KiB, and a character has up to four bytes.
    private static let charactersPerVariable: Int = 30_000

    static let command: [String] = [
        "python3", "-c", "import os; exec(os.environ['KEELSON_MODULE___init__'])",
    ]

    package static func isUsed(by container: JSON?) -> Bool {
        Container(container ?? .null).command.dropFirst(2).first == command[2]
    }

    /// The data of a new revision's ConfigMap.
    package static func variables(modules: [String: String], example: JSON?) -> JSON {
        var data: JSON = .emptyObject
        for (name, text) in modules.sorted(by: { $0.key < $1.key }) {
            data["KEELSON_MODULE_" + name] = .string(text)
        }
        var rest: Substring.UnicodeScalarView = (example?.encodedText ?? "")[...].unicodeScalars
        for number in 100... {
            guard !rest.isEmpty else { break }
            data["KEELSON_EXAMPLE_\(number)"] = .string(String(rest.prefix(charactersPerVariable)))
            rest = rest.dropFirst(charactersPerVariable)
        }
        return data
    }

    /// What the server has printed once it had loaded the model.
    package static func lock(inLog log: [UInt8]) -> String? {
        let lines: [ArraySlice<UInt8>] = log.split(separator: 0x0A)
        guard let start = lines.firstIndex(where: { $0.elementsEqual("--- lock".utf8) }),
            let end = lines[start...].firstIndex(where: { $0.elementsEqual("--- end of lock".utf8) }
            )
        else { return nil }
        // A library may write to standard error in between.
        return lines[start..<end].filter { $0.starts(with: "| ".utf8) }
            .map { String(decoding: $0.dropFirst(2), as: UTF8.self) + "\n" }.joined()
    }

    static func validate(example: JSON?, _ findings: inout Findings) {
        for (field, most) in [
            ("data", exampleBytesMax), ("baseline", baselineBytesMax), ("expectedColumn", 1_000),
        ] where example[field]?.encoded.count ?? 0 > most {
            findings.forbidden("spec.example." + field, "may have at most \(most) bytes")
        }
        for (field, needed) in [("expectedColumn", "data"), ("maxChangedPercent", "baseline")]
        where example[field] != nil && example[needed] == nil {
            findings.forbidden("spec.example." + field, "needs spec.example." + needed)
        }
        findings.range("spec.example.maxChangedPercent", example["maxChangedPercent"], 0...100)
    }
}

extension ObjectSchema {
    static let modelExample = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelExample", "Rows that each replica must answer.",
        [
            Field(1, "data", .text, "CSV, JSON or JSON Lines, with or without expected answers."),
            Field(2, "expectedColumn", .text, "The column with the expected answers, or `none`."),
            Field(3, "baseline", .text, "The previous version's answers. Set by `model serve`."),
            Field(4, "maxChangedPercent", .int32, "The share of those that may differ.")
                .keepingZero,
        ])

    static let modelLocking = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelLocking", "A lock that is about to be recorded.",
        [
            Field(1, "revision", .text, "The revision, and its ConfigMap."),
            Field(2, "pod", .text, "The pod that has resolved it."),
            Field(3, "container", .text, "The container whose log has it."),
        ])
}

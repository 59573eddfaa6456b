package import Objects
package import ResourceModel

/// The ConfigMap of a revision on the Python server. Its keys become the variables of the revision's pods
/// (docs/internals/formats/models.md).
package struct RevisionEnvironment: ObjectView {
    /// JSON that may be larger than one variable, and so is stored in numbered pieces.
    private enum Document: String {
        case baseline, contract, example, python, schema

        var prefix: String { "KEELSON_\(rawValue.uppercased())_" }
    }

    package static let lockKey: String = "KEELSON_LOCK"
    private static let previousLockKey: String = "KEELSON_PREVIOUS_LOCK"
    private static let comparisonKey: String = "KEELSON_COMPARISON"
    private static let tokenKey: String = "KEELSON_TOKEN"
    private static let statedContractKey: String = "KEELSON_STATED_CONTRACT"
    private static let toleranceKey: String = "KEELSON_TOLERANCE_PERCENT"
    private static let defaultToleranceKey: String = "KEELSON_DEFAULT_TOLERANCE"
    private static let presentAnnotation: String = "models.keelson.dev/present-contract"
    private static let stableAnnotation: String = "models.keelson.dev/compared-with"
    private static let reportAnnotation: String = "models.keelson.dev/lock-problem"
    private static let workerAnnotation: String = "models.keelson.dev/worker-problem"
    /// A variable holds 128 KiB, and a character has up to four bytes.
    private static let charactersPerVariable: Int = 30_000

    package let json: JSON

    package init(_ json: JSON) { self.json = json }

    /// - Parameters:
    ///   - previousLock: the stable revision's, which is tried first if the requirements are the same.
    ///   - stable: the revision to compare it with.
    package init(
        _ metadata: MetaV1.ObjectMeta, modules: [String: String],
        definition: ModelsV1alpha1.ModelSpec, previousLock: String?,
        stable: String?
    ) {
        var map = CoreV1.ConfigMap.with { $0.metadata = metadata }
        map.data[Self.tokenKey] = map.controller?.uid
        for (name, text) in modules.sorted(by: { $0.key < $1.key }) {
            map.data["KEELSON_MODULE_" + name] = text
        }
        for document in [Document.example, .python, .schema] {
            Self.write(
                definition.json[document.rawValue]?.encodedText ?? "", as: document, to: &map)
        }
        if definition.python.lock.isEmpty { map.data[Self.previousLockKey] = previousLock }
        if let stable { map.metadata.annotations[Self.stableAnnotation] = stable }
        json = map.json
    }

    /// With the contract that the revision must keep.
    /// - Parameter isStated: false for the stable revision's contract, whose breach the controller may allow.
    package func requiring(
        _ contract: ModelsV1alpha1.ModelContract, isStated: Bool, presentHash: String
    ) -> RevisionEnvironment {
        var map = CoreV1.ConfigMap(json)
        if !contract.isAbsent { Self.write(contract.json.encodedText, as: .contract, to: &map) }
        if isStated { map.data[Self.statedContractKey] = "true" }
        map.metadata.annotations[Self.presentAnnotation] = presentHash
        return RevisionEnvironment(map.json)
    }

    /// With the tolerance of its comparison.
    package func tolerating(percent: Double, isDefault: Bool) -> RevisionEnvironment {
        var map = CoreV1.ConfigMap(json)
        map.data[Self.toleranceKey] = String(percent)
        map.data[Self.defaultToleranceKey] = String(isDefault)
        return RevisionEnvironment(map.json)
    }

    private var data: StringMap { CoreV1.ConfigMap(json).data }

    /// Nil until a replica has loaded the model and reported.
    package var lock: String? { data[Self.lockKey] }
    /// Keeps the server's report from its clients. Nil for a revision of an earlier release, whose server cannot be asked.
    package var token: String? { data[Self.tokenKey] }
    package var comparedRevision: String? { annotation(Self.stableAnnotation) }
    package var hasBaseline: Bool { !text(of: .baseline).isEmpty }
    package var reportProblem: String? { annotation(Self.reportAnnotation) }
    package var workerProblem: String? { annotation(Self.workerAnnotation) }
    package var comparison: ServingV1.Comparison {
        .init(Self.parse(data[Self.comparisonKey] ?? ""))
    }
    package var schema: ModelsV1alpha1.ModelSchema { .init(Self.parse(text(of: .schema))) }
    /// A revision of an earlier release has recorded only its schema, which is what its clients send.
    package var contract: ModelsV1alpha1.ModelContract {
        let recorded = ModelsV1alpha1.ModelContract(Self.parse(text(of: .contract)))
        guard recorded.isAbsent, case let schema = schema, !schema.isAbsent else { return recorded }
        return .with {
            $0[optional: \.layout] = schema[optional: \.layout]
            $0.inputs = schema.inputs
        }
    }
    /// Nil for a revision of an earlier release.
    package var tolerancePercent: Double? { data[Self.toleranceKey].flatMap { Double($0) } }
    /// Nil for a revision of an earlier release.
    package var hasDefaultTolerance: Bool? { data[Self.defaultToleranceKey].map { $0 == "true" } }
    /// Identifies the contract that the deployment had when this revision was checked.
    package var presentContractHash: String? { annotation(Self.presentAnnotation) }
    package var example: ModelsV1alpha1.ModelRows {
        ModelsV1alpha1.ModelExample(Self.parse(text(of: .example))).rows
    }
    package var pythonVersion: String {
        String(lock?.split(separator: "\n").first { $0.hasPrefix("# python ") }?.dropFirst(9) ?? "")
    }

    /// What someone has damaged counts as absent here. The pod reports it.
    private static func parse(_ text: String) -> JSON { (try? JSON(parsing: text)) ?? .null }

    private func text(of document: Document) -> String {
        data.entries.filter { $0.key.hasPrefix(document.prefix) }.sorted { $0.key < $1.key }.map(
            \.value
        ).joined()
    }

    private static func write(_ text: String, as document: Document, to map: inout CoreV1.ConfigMap)
    {
        var rest: Substring.UnicodeScalarView = text[...].unicodeScalars
        for number in 100... {
            guard !rest.isEmpty else { break }
            map.data[document.prefix + String(number)] = String(rest.prefix(charactersPerVariable))
            rest = rest.dropFirst(charactersPerVariable)
        }
    }

    private func patch(
        replacing documents: [Document: String] = [:],
        _ change: (inout CoreV1.ConfigMap) -> Void = { _ in }
    ) -> JSON {
        var patch = CoreV1.ConfigMap(.emptyObject)
        patch.metadata.resourceVersion = resourceVersion
        for (document, text) in documents.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
            for entry in data.entries where entry.key.hasPrefix(document.prefix) {
                patch.data.json[entry.key] = .null
            }
            Self.write(text, as: document, to: &patch)
        }
        change(&patch)
        return patch.json
    }

    package func patch(report: ServingV1.ReplicaReport) -> JSON {
        var python = ModelsV1alpha1.ModelPython(Self.parse(text(of: .python)))
        var documents: [Document: String] =
            report.schema.isAbsent ? [:] : [.schema: report.schema.json.encodedText]
        documents[.contract] = report.contract.isAbsent ? "" : report.contract.json.encodedText
        if !python.lock.isEmpty {
            python[optional: \.lock] = nil
            documents[.python] = python.json.encodedText
        }
        return patch(replacing: documents) {
            $0.data[Self.lockKey] = report.lock
            $0.data[Self.comparisonKey] = report.comparison.json.encodedText
            $0.data.json[Self.previousLockKey] = .null
            $0.metadata.annotations.json[Self.reportAnnotation] = .null
        }
    }

    /// Starts the revision's checks again.
    package func patch(becoming new: RevisionEnvironment) -> JSON {
        patch { map in
            for entry in data.entries { map.data.json[entry.key] = .null }
            for entry in new.data.entries { map.data[entry.key] = entry.value }
            for key in [
                Self.stableAnnotation, Self.presentAnnotation, Self.reportAnnotation,
                Self.workerAnnotation,
            ] {
                map.metadata.annotations.json[key] = new.annotation(key).map(JSON.string) ?? .null
            }
        }
    }

    /// The contract no longer counts as stated, because the server may refuse to start under a stated one.
    package func patch(adaptedTo contract: ModelsV1alpha1.ModelContract) -> JSON {
        var found: ServingV1.Comparison = comparison
        found.adapted = true
        return patch(replacing: [.contract: contract.json.encodedText]) {
            $0.data[Self.comparisonKey] = found.json.encodedText
            $0.data.json[Self.statedContractKey] = .null
            $0.metadata.annotations.json[Self.presentAnnotation] = .null
        }
    }

    /// The text stays as the server has written it, since 2 and 2.0 tell a column's type.
    package func patch(baseline: String) -> JSON { patch(replacing: [.baseline: baseline]) }

    package func patch(baselineProblem problem: String) -> JSON {
        patch(baseline: ServingV1.ReplicaProblem.with { $0.problem = problem }.json.encodedText)
    }

    package func patch(reportProblem problem: String) -> JSON {
        patch { $0.metadata.annotations[Self.reportAnnotation] = problem }
    }

    package func patch(workerProblem problem: String?) -> JSON {
        patch {
            $0.metadata.annotations.json[Self.workerAnnotation] = problem.map(JSON.string) ?? .null
        }
    }
}

extension ModelsV1alpha1.ModelExample {
    /// A deployment's example, as a Model has it.
    package var rows: ModelsV1alpha1.ModelRows {
        guard !data.isEmpty else { return .absent }
        return .with {
            $0.data = data
            if !types.isEmpty { $0.types = types }
            $0[optional: \.expectedColumn] = self[optional: \.expectedColumn]
        }
    }
}

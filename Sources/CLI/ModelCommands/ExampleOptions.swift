internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Manifests
internal import ModelClient
internal import ModelKinds
internal import ObjectStorage
internal import Primitives
internal import ResourceModel

/// What `model serve` asks of a version before it gets traffic.
struct ExampleOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "CSV, JSON or Parquet file with rows that the model must answer.", valueName: "file"),
        completion: .file())
    var example: String?
    @Option(
        help: ArgumentHelp(
            "Column with the answers to reproduce (default: expected or prediction), or none.",
            valueName: "column"))
    var expected: String?
    @Option(
        help: ArgumentHelp(
            "Refuse the version if more than this share of its answers differs from the serving version's.",
            valueName: "percent"))
    var maxChanged: String?
    @Option(
        help: ArgumentHelp(
            "How far a number or a probability may move and count as unchanged (default: 1 for a number and 25 for a probability, or 0.001 with --max-changed 0).",
            valueName: "percent"))
    var tolerance: String?
    @Option(
        help: ArgumentHelp(
            "Type that a column had in training: string, integer, number, boolean, datetime or datetime:ZONE; can be repeated.",
            valueName: "column=type"))
    var type: [String] = []
    @Option(
        help: ArgumentHelp(
            "YAML or JSON file with the names and types of the inputs (default: read from the model and the example).",
            valueName: "file"),
        completion: .file())
    var schema: String?
    @Option(
        help: ArgumentHelp(
            "YAML or JSON file with the inputs and outputs that clients rely on (default: those of the serving version).",
            valueName: "file"),
        completion: .file())
    var contract: String?
    @Flag(
        help:
            "Do not test a new version against the serving version's contract, answers or example request."
    )
    var noCheck: Bool = false

    var limit: Int? {
        maxChanged.flatMap { Int($0.hasSuffix("%") ? $0.dropLast() : $0[...]) }
    }

    var tolerancePercent: Double? {
        tolerance.flatMap { Double($0.hasSuffix("%") ? $0.dropLast() : $0[...]) }
    }

    func validate() throws {
        guard tolerance == nil || (0...100).contains(tolerancePercent ?? -1) else {
            throw ValidationError("--tolerance must be a percentage from 0 to 100")
        }
        guard tolerance == nil || !noCheck else {
            throw ValidationError("--tolerance cannot be combined with --no-check")
        }
        guard maxChanged == nil || (0...100).contains(limit ?? -1) else {
            throw ValidationError("--max-changed must be a whole percentage from 0 to 100")
        }
        guard maxChanged == nil || !noCheck else {
            throw ValidationError("--max-changed cannot be combined with --no-check")
        }
        guard expected == nil || example != nil else {
            throw ValidationError("--expected needs --example")
        }
    }

    func read() throws -> ExampleFile? {
        guard let path = example else { return nil }
        let file = try ExampleFile(Standard.read(path), path: path)
        if let warning = file.warning { Standard.complain("Warning: " + warning) }
        return file
    }

    /// The Model's schema and example. `--type` goes into the example, unless a schema is given or there is no example.
    func definition(with file: ExampleFile?) throws -> ModelsV1alpha1.ModelSpec {
        var spec = ModelsV1alpha1.ModelSpec(.emptyObject)
        var stated: [ModelsV1alpha1.ModelInput] = try type.map { try .init(flag: $0) }
        spec.schema = try .init(Self.document(at: schema, "schema"))
        if !stated.isEmpty, schema != nil || file == nil {
            spec.schema.inputs = spec.schema.inputs.overridden(by: stated)
            stated = []
        }
        guard let file else { return spec }
        spec.example.data = file.text
        spec.example[optional: \.expectedColumn] = expected
        if case let types = file.types.overridden(by: stated), !types.isEmpty {
            spec.example.types = types
        }
        return spec
    }

    func readContract() throws -> ModelsV1alpha1.ModelContract {
        try .init(Self.document(at: contract, "contract"))
    }

    private static func document(at path: String?, _ kind: String) throws -> JSON {
        guard let path else { return .null }
        let json: JSON? = try Manifest.documents(
            in: Bytes(SettingsText.decode(Standard.read(path)).utf8)
        ).first?.value
        guard let json, !ModelsV1alpha1.ModelSchema(json).inputs.isEmpty else {
            throw CommandFailure(
                "\(path) is not a \(kind): expected a list `inputs`, each with a name and a type")
        }
        return json
    }
}

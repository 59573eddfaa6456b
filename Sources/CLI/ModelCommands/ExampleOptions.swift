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
            "CSV or JSON file with rows that the model must answer.", valueName: "file"),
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
            "YAML or JSON file with the names and types of the inputs (default: read from the model and the example).",
            valueName: "file"),
        completion: .file())
    var schema: String?
    @Flag(
        help:
            "Do not test a new version against the serving version's answers or example request."
    )
    var noCheck: Bool = false

    var limit: Int? {
        maxChanged.flatMap { Int($0.hasSuffix("%") ? $0.dropLast() : $0[...]) }
    }

    func validate() throws {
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

    func readSchema() throws -> ModelsV1alpha1.ModelSchema {
        guard let path = schema else { return .absent }
        let json: JSON? = try Manifest.documents(
            in: Bytes(SettingsText.decode(Standard.read(path)).utf8)
        ).first?.value
        guard let found = json.map(ModelsV1alpha1.ModelSchema.init), !found.inputs.isEmpty else {
            throw CommandFailure(
                "\(path) is not a schema: expected a list `inputs`, each with a name and a type")
        }
        return found
    }
}

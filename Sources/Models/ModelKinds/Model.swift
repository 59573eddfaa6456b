internal import Kinds
internal import Primitives
package import ResourceModel

extension KindDefinition {
    /// Versions of trained models: the model metadata store.
    package static let model = KindDefinition(
        group: "models.keelson.dev", version: "v1alpha1", kind: "Model", resource: "models",
        shortNames: ["mdl"], categories: ["serving"], hasStatus: true, lazySchema: .model,
        columns: [
            .shown("Model", "The name that all versions share.") { object in
                let name = object.value(at: "spec.modelName").stringValue ?? ""
                return name.isEmpty ? object.value(at: "metadata.name").stringValue ?? "" : name
            },
            .text("Format", at: "spec.format.name", "The format of its files."),
            .text("Version", at: "spec.version", "Its version."),
            .text("Phase", at: "status.phase", "Pending, Ready or Failed."),
            .age,
            .shown("Parents", priority: 1, "The parent models.") { object in
                let parents = object.value(at: "spec.lineage.parents").arrayValue ?? []
                let names = parents.compactMap(\.stringValue).joined(separator: ",")
                return names.isEmpty ? "<none>" : names
            },
            .shown("URI", priority: 1, "The storage URI.") {
                ModelVolume.redacted($0.value(at: "spec.uri").stringValue ?? "")
            },
            .shown("SHA256", priority: 1, "The expected or computed digest.") { object in
                let wanted = object.value(at: "spec.sha256").stringValue ?? ""
                let found = object.value(at: "status.sha256").stringValue ?? "<none>"
                return wanted.isEmpty ? found : wanted
            },
        ],
        strategy: Strategy(
            prepareForCreate: { $0["status"] = ["phase": "Pending"] },
            validate: { object, old in
                Findings.collect { findings in
                    findings.modelSpec(object["spec"])
                    findings.modelUpload(object, old: old)
                    findings.modelDefinition(.init(object), old: old.map { .init($0) })
                    if let old { findings.modelUpdate(object, old) }
                }
            },
            selectableFields: { object in
                ["spec.modelName", "spec.version", "spec.format.name", "status.phase"].map {
                    ($0, object.value(at: $0).stringValue ?? "")
                }
            })
    ).warning { object, old in old == nil ? ModelsV1alpha1.Model(object).lockWarnings : [] }
}

/// How the files of a model may be fetched.
let modelSchemes = ["file", "https", "http", "hf", "s3", "pvc", "oci", "gs", "upload"]

extension Findings {
    fileprivate mutating func modelSpec(_ spec: JSON?) {
        modelFormat("spec.format", spec["format"])
        if spec["version"].stringValue?.isEmpty ?? true { required("spec.version") }
        form("spec.version", spec["version"], .labelValue)
        form("spec.modelName", spec["modelName"], .dns1123Subdomain)
        modelSource("spec", spec)
        if RegistryURI(spec["uri"].stringValue ?? "")?.moves == true {
            forbidden(
                "spec.uri",
                "a Model is one version; an alias or a stage goes in a ModelDeployment's spec.model.uri")
        }
        labels("spec.prefetch.nodeSelector", spec["prefetch"]["nodeSelector"])
        if spec["prefetch"] != nil, spec["uri"].stringValue?.hasPrefix("pvc:") == true {
            forbidden("spec.prefetch", "does not apply to pvc URIs")
        }
        for (index, alias) in (spec["aliases"].arrayValue ?? []).enumerated() {
            requiredForm("spec.aliases[\(index)]", alias, .labelValue)
        }
        for member in spec["metrics"].objectValue?.members ?? []
        where Double(member.value.stringValue ?? "") == nil {
            invalid("spec.metrics[\(member.name)]", member.value, "must be a decimal number")
        }
    }

    /// A version is what it is: another file is another version.
    fileprivate mutating func modelUpdate(_ object: JSON, _ old: JSON) {
        for path in ["spec.format", "spec.version", "spec.modelName"] {
            immutable(path, object.value(at: path), was: old.value(at: path))
        }
        let status: JSON? = old["status"]
        let hasServed: Bool = status["firstServedTime"] != nil || status["phase"] == "Ready"
        guard hasServed || old.value(at: "spec.sha256") != nil else { return }
        for field in ["uri", "sha256", "include", "unpack"] {
            let (new, before): (JSON?, JSON?) = (object["spec"][field], old["spec"][field])
            // Pinning the digest that was found changes nothing.
            if new == before || (field == "sha256" && before == nil && new == status["sha256"]) {
                continue
            }
            // Nor does another place for files with that digest, such as a branch's commit.
            if field == "uri", old["spec"]["sha256"] == nil, let digest = status["sha256"],
                object["spec"]["sha256"] == digest
            {
                continue
            }
            if hasServed {
                forbidden(
                    "spec.\(field)", "field is immutable once the version has served; create a new version")
            } else {
                immutable("spec.\(field)", new, was: before)
            }
        }
    }

    /// The fields that say where a model's files are, in a Model or a ModelDeployment.
    mutating func modelSource(_ path: String, _ source: JSON?) {
        modelURI(path + ".uri", source["uri"])
        modelHash(path + ".sha256", source["sha256"])
        form(path + ".secretName", source["secretName"], .dns1123Subdomain)
        let scheme: Substring = (source["uri"].stringValue ?? "").prefix { $0 != ":" }
        for (field, schemes) in [
            ("secretName", ["gs", "hf", "http", "https", "models", "oci", "runs", "s3"]),
            ("include", ["file", "gs", "hf", "models", "pvc", "runs", "s3"]),
            ("unpack", ["data", "file", "gs", "http", "https", "pvc", "s3", "upload"]),
        ] where source[field] != nil && source[field] != false && !schemes.contains(String(scheme)) {
            forbidden("\(path).\(field)", "applies only to \(schemes.joined(separator: ", ")) URIs")
        }
        if RegistryURI.hasScheme(source["uri"].stringValue ?? ""), source["secretName"] == nil {
            required(path + ".secretName", "a Secret with MLFLOW_TRACKING_URI names the registry")
        }
        for (index, pattern) in (source["include"].arrayValue ?? []).enumerated()
        where pattern.stringValue.map({ $0.isEmpty || $0.contains(",") }) ?? true {
            invalid("\(path).include[\(index)]", pattern, "must be one pattern, without commas")
        }
    }

    /// The format of a model's files.
    mutating func modelFormat(_ path: String, _ format: JSON?) {
        if format["name"].stringValue?.isEmpty ?? true { required(path + ".name") }
        form(path + ".name", format["name"], .labelValue)
        form(path + ".version", format["version"], .labelValue)
    }

    /// The hash of a model's files.
    mutating func modelHash(_ path: String, _ hash: JSON?) {
        guard let text = hash.stringValue, !text.isEmpty, !text.isSHA256 else { return }
        invalid(path, hash, "must be 64 lower-case hexadecimal digits")
    }

    /// Where a model's files are.
    mutating func modelURI(_ path: String, _ given: JSON?) {
        guard let text = given.stringValue, !text.isEmpty else { return required(path) }
        let uri: JSON = .string(ModelVolume.redacted(text))
        let parts = text.split(separator: ":", maxSplits: 1)
        // A small model may stand in its own address (RFC 2397).
        if parts.count == 2, parts[0] == "data", parts[1].contains(",") { return }
        if RegistryURI.hasScheme(text) {
            if RegistryURI(text) == nil { invalid(path, uri, "must be \(RegistryURI.forms)") }
            return
        }
        guard parts.count == 2, parts[1].hasPrefix("//"), parts[1].utf8.count > 2 else {
            return invalid(path, uri, "must be a URI, as in s3://bucket/path")
        }
        if !modelSchemes.contains(String(parts[0])) {
            invalid(path, uri, "its scheme must be one of \(modelSchemes.joined(separator: ", "))")
        }
        let place = BytePath(parts[1].dropFirst(2))
        let repository = BytePath(place.text.prefix { $0 != ":" }).components
        if parts[0] == "hf", repository.count != 2 {
            invalid(path, uri, "must be hf://OWNER/NAME[:REVISION]; select files with `include`")
        }
        if parts[0] == "pvc", place.head.isEmpty || place.hasDotDot {
            invalid(path, uri, "must be pvc://CLAIM[/PATH], without `..`")
        }
    }
}

extension String {
    /// Whether this is the text of such a hash: 64 lower-case hexadecimal digits.
    var isSHA256: Bool {
        utf8.count == 64
            && utf8.allSatisfy { (0x30...0x39).contains($0) || (0x61...0x66).contains($0) }
    }
}

extension ObjectSchema {
    static let model = resource(
        "dev.keelson.models.v1alpha1.Model",
        "A version of a trained model: its files and where they come from.",
        [
            Field(
                2, "spec", .object(.modelSpec),
                "The model's format and source.", isRequired: true),
            Field(3, "status", .object(.modelStatus), "The observed state."),
        ])

    static let modelSpec = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelSpec", "The format and source of a model.",
        [
            Field(1, "format", .object(.modelFormat), "The format of its files.", isRequired: true),
            Field(2, "version", .text, "Its version, as in `1` or `2026-05-01`.", isRequired: true),
            Field(
                3, "uri", .text,
                "An `hf`, `s3`, `gs`, `oci`, `models`, `runs`, `pvc`, `https`, `file`, `data` or `upload` URI.",
                isRequired: true),
            Field(4, "sha256", .text, "The SHA-256 of its files, in hexadecimal."),
            Field(
                5, "modelName", .text,
                "The name that all versions share. Defaults to the object's name."),
            Field(6, "framework", .text, "The training framework."),
            Field(
                7, "metrics", .map(of: .text),
                "Evaluation metrics, as decimal numbers."),
            Field(8, "parameters", .map(of: .text), "Training hyperparameters."),
            Field(9, "lineage", .object(.modelLineage), "Its lineage."),
            Field(
                10, "aliases", .list(.text),
                "Names such as `champion` by which deployments can select this version."),
            Field(20, "prefetch", .object(.modelPrefetch), "Fills nodes' caches with it ahead."),
            Field(
                21, "sizeBytes", .int64,
                "The size of an upload. It counts against the quota's requests.storage."),
            Field(
                22, "python", .object(.modelPython),
                "Its Python and packages. By default they are read from its files."),
            Field(
                23, "schema", .object(.modelSchema),
                "Its inputs. By default they are read from its files and its example."),
            Field(
                24, "example", .object(.modelRows),
                "Rows that a replica must answer to become ready."),
        ] + sourceFields(from: 11))

    static let modelPrefetch: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelPrefetch", "The nodes that download a model ahead.",
        [Field(1, "nodeSelector", .map(of: .text), "Their labels. All nodes by default.")])

    static let modelPrefetchStatus: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelPrefetchStatus", "How far nodes are with a model.",
        [
            Field(1, "desiredNodes", .int32, "The number of nodes that are selected.").keepingZero,
            Field(2, "nodes", .list(.text), "Those that have downloaded it."),
            Field(3, "key", .text, "The label of the nodes that have it now."),
            Field(4, "message", .text, "Why a download fails."),
        ])

    /// Shared by a Model and a ModelDeployment's inline model.
    static func sourceFields(from number: Int) -> [Field] {
        [
            Field(number, "secretName", .text, "The Secret with the source's credentials."),
            Field(
                number + 1, "include", .list(.text),
                "Shell patterns that select files of a directory, prefix or repository."),
            Field(
                number + 2, "unpack", .boolean,
                "Unpack the file, a tar or zip archive. Defaults to the runtime's unpackArchives."
            ).keepingZero,
        ]
    }

    static let modelFormat = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelFormat", "A format of model files.",
        [
            Field(1, "name", .text, "Its name, as in `onnx` or `sklearn`.", isRequired: true),
            Field(2, "version", .text, "Its version."),
        ])

    static let modelLineage = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelLineage", "The lineage of a model.",
        [
            Field(1, "parents", .list(.text), "Names of the parent models."),
            Field(2, "datasets", .list(.text), "The data on which it was trained."),
            Field(3, "sourceURI", .text, "The code with which it was trained."),
            Field(4, "commit", .text, "The revision of that code."),
            Field(5, "runID", .text, "The training run."),
            Field(6, "createdBy", .text, "Who trained it."),
            Field(7, "registryURI", .text, "Its version in a registry, as in `models:/iris/3`."),
        ])

    static let modelStatus = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelStatus", "The observed state of a model.",
        [
            Field(1, "observedGeneration", .int64, "The generation that this status describes."),
            Field(2, "phase", .oneOf("Failed", "Pending", "Ready"), "Pending, Ready or Failed."),
            Field(3, "sizeBytes", .int64, "The size of its files."),
            Field(4, "deployments", .list(.text), "Deployments that use it."),
            Field(
                5, "conditions", .list(.object(.condition), keys: ["type"], mergeKey: "type"),
                "The latest observations of its state."),
            Field(6, "sha256", .text, "The SHA-256 that a node computed."),
            Field(
                7, "firstServedTime", .time(isMicro: false),
                "When a deployment first loaded it. Its source is immutable from then on."),
            Field(8, "prefetch", .object(.modelPrefetchStatus), "How far `spec.prefetch` is."),
            Field(
                9, "upload", .oneOf("BackedUp", "Stored"),
                "Set once a server has all of an upload, and again once the backups have it."),
            Field(
                10, "python", .object(.modelPython),
                "The Python and the lock of its first start, unless the spec has them."),
            Field(
                11, "schema", .object(.modelSchema),
                "The schema of its first start, unless the spec has one."),
        ])
}

internal import Kinds
internal import Objects
package import ResourceModel

/// What decides the answers of a Model on the Python server, besides its files. The spec states it, or the
/// controller records it in the status at the first start.
extension ModelsV1alpha1.Model {
    /// `python`, `schema` and `example`, from the spec or else from the status.
    package var definition: ModelsV1alpha1.ModelSpec {
        var all = ModelsV1alpha1.ModelSpec(.emptyObject)
        all.python = spec.python
        if all.python.lock.isEmpty, !status.python.lock.isEmpty {
            all.python.lock = status.python.lock
        }
        if all.python.version.isEmpty, !status.python.version.isEmpty {
            all.python.version = status.python.version
        }
        all.schema = spec.schema.isAbsent ? status.schema : spec.schema
        all.example = spec.example
        return all
    }

    /// What the spec states beyond the status. Copying the status into the spec leaves this as it is, and so rolls out nothing.
    package var statedDefinition: [JSON] {
        let stated: [(path: String, value: JSON?)] = (Self.fixedPaths + ["example"]).map {
            ($0, spec.json.value(at: $0))
        }
        return stated.compactMap { $0.value == status.json.value(at: $0.path) ? nil : $0.value }
    }

    fileprivate static let fixedPaths: [String] = [
        "python.version", "python.requirements", "python.lock", "schema",
    ]

    var lockWarnings: [String] {
        // `model serve` makes an upload, which cannot be applied in another cluster as it stands.
        guard BuiltInRuntimes.pythonFormats.contains(spec.format.name), spec.python.lock.isEmpty,
            ModelUpload(json) == nil, controller == nil
        else { return [] }
        return [
            "Model \(name) has no spec.python.lock, so a built-in runtime may give it other packages here than elsewhere; "
                + "once it serves, `keelson model export` prints it with its lock"
        ]
    }
}

extension Findings {
    mutating func modelDefinition(_ model: ModelsV1alpha1.Model, old: ModelsV1alpha1.Model?) {
        let python: ModelsV1alpha1.ModelPython = model.spec.python
        if !python.version.isEmpty,
            !python.version.hasPrefix("3.") || UInt8(python.version.dropFirst(2)) ?? 0 < 9
        {
            invalid(
                "spec.python.version", .string(python.version),
                "must be a release from 3.9 on, as in \"3.12\"")
        }
        if !python.lock.isEmpty, python.version.isEmpty {
            required("spec.python.version", "a lock holds for one release of Python")
        }
        let lines: [Substring] = python.lock.split(whereSeparator: \.isNewline).map {
            $0.prefix { $0 != "#" }.drop(while: \.isWhitespace)
        }
        if let loose = lines.first(where: {
            !$0.isEmpty && !$0.contains("==") && !$0.contains(" @ ") && !$0.contains(".whl")
                && !$0.hasPrefix("--hash")
        }) {
            invalid(
                "spec.python.lock", .string(String(loose.prefix(40))),
                "each line must be NAME==VERSION; a range belongs in spec.python.requirements")
        }
        for (field, most) in [
            ("python", PythonServer.lockBytesMax + 10_000), ("schema", PythonServer.schemaBytesMax),
        ]
        where model.spec.json[field]?.encoded.count ?? 0 > most {
            forbidden("spec." + field, "may have at most \(most) bytes")
        }
        if !model.spec.schema.isAbsent, model.spec.schema.inputs.isEmpty {
            required("spec.schema.inputs")
        }
        modelInputs("spec.schema.inputs", model.spec.schema.inputs)
        PythonServer.validate(example: model.spec.example.json, &self)
        guard let old, old.status.firstServedTime != nil || !old.status.python.isAbsent else {
            return
        }
        var new: ModelsV1alpha1.Model = model
        new.status = old.status
        for path in ModelsV1alpha1.Model.fixedPaths {
            let before: JSON? = old.definition.json.value(at: path)
            let isFixed: Bool =
                before != nil || path.hasPrefix("python") && !old.definition.python.lock.isEmpty
            if isFixed, new.definition.json.value(at: path) != before {
                forbidden(
                    "spec." + path,
                    "must stay as it was when the version first served; create a new version")
            }
        }
    }

    mutating func modelContract(_ contract: ModelsV1alpha1.ModelContract) {
        guard !contract.isAbsent else { return }
        if contract.inputs.isEmpty { required("spec.contract.inputs") }
        if contract.json.encoded.count > PythonServer.schemaBytesMax {
            forbidden("spec.contract", "may have at most \(PythonServer.schemaBytesMax) bytes")
        }
        modelInputs("spec.contract.inputs", contract.inputs)
        modelInputs("spec.contract.outputs", contract.outputs)
    }

    mutating func modelInputs(_ list: String, _ inputs: [ModelsV1alpha1.ModelInput]) {
        var names: Set<ExactText> = []
        for (index, input) in inputs.enumerated() {
            let path: String = "\(list)[\(index)]."
            if input.name.isEmpty { required(path + "name") }
            if input.type.isEmpty { required(path + "type") }
            if !names.insert(input.name.exact).inserted {
                duplicate(path + "name", .string(input.name))
            }
            if !input.timeZone.isEmpty, input.type != "datetime" {
                forbidden(path + "timeZone", "applies only to the type datetime")
            }
            if input.allowFractions, input.type != "integer" {
                forbidden(path + "allowFractions", "applies only to the type integer")
            }
            if [input.image.mean, input.image.std].contains(where: {
                ![0, 1, 3].contains($0.count)
            })
                || input.image.divisor == 0
                || input.image.std.contains(where: { $0.numberValue == 0 })
            {
                forbidden(
                    path + "image",
                    "mean and std must have one or three values, and divisor and std must not be 0")
            }
        }
    }
}

extension ObjectSchema {
    static let modelPython = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelPython", "A model's Python and packages.",
        [
            Field(
                1, "version", .text,
                "The release of Python, as in `3.12`."),
            Field(
                2, "requirements", .list(.text),
                "Lines of a requirements.txt, from which the lock is resolved."),
            Field(
                3, "lock", .text,
                "Every package with its version, hashes and index, as a requirements file."),
        ])

    static let modelSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelSchema", "The inputs of a model.",
        [
            Field(
                1, "layout", .oneOf("Lists", "Records", "Values"),
                "Whether a row has named columns (the default), unnamed columns, or is one value."),
            Field(
                2, "inputs", .list(.object(.modelInput)),
                "The columns or tensors, in the model's order."),
            Field(
                3, "argument", .oneOf("Array", "List", "Series"),
                "What a pipeline's own first step takes in place of a DataFrame: an array, or texts."
            ),
        ])

    static let modelInput = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelInput", "A column or a tensor.",
        [
            Field(
                1, "name", .text,
                "Its name."),
            Field(
                2, "type",
                .oneOf(
                    "any", "boolean", "datetime", "image", "integer", "integerOrString", "number",
                    "string"),
                "The type to which every request's values are converted."),
            Field(
                3, "shape", .list(.int32),
                "The shape of one row's value, if that is an array. -1 is any size."),
            Field(
                4, "categories", .list(.text),
                "The values that the model knows, in the order of its training data."),
            Field(
                5, "categorical", .boolean,
                "The model gets it as a pandas `category` column."),
            Field(
                6, "closed", .boolean,
                "A value outside the categories, or a time with another offset than timeZone, is refused."
            ),
            Field(
                7, "nullable", .boolean,
                "Whether a null is accepted. By default the model decides."
            ).keepingZero,
            Field(
                8, "optional", .boolean,
                "A record may leave it out."),
            Field(
                9, "allowFractions", .boolean,
                "A value of an integer column that has a fraction is passed on as a float."),
            Field(
                10, "timeZone", .text,
                "The time zone to which dates are converted. By default they have none."),
            Field(
                11, "image", .object(.modelImage),
                "Lets clients send an image for this tensor."),
            Field(
                12, "dtype", .text,
                "The dtype of NumPy or pandas that the model gets, such as float32 or Int64, or `date`."
            ),
        ])

    static let modelImage = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelImage", "A pixel becomes (value / divisor - mean) / std.",
        [
            Field(
                1, "divisor", .number,
                "Defaults to 1. Use 255 for values from 0 to 1."),
            Field(
                2, "mean", .list(.number),
                "One value, or one for each channel. Defaults to 0."),
            Field(
                3, "std", .list(.number),
                "One value, or one for each channel. Defaults to 1."),
        ])

    static let modelRows = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelRows", "Rows that each replica must answer.",
        [
            Field(
                1, "data", .text,
                "CSV, JSON or JSON Lines, with or without expected answers.", isRequired: true),
            Field(
                2, "expectedColumn", .text,
                "The column with the expected answers, or `none`."),
            Field(
                3, "types", .list(.object(.modelInput)),
                "The types that some of its columns had in training."),
        ])

    static let modelContract = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelContract", "What clients send and get.",
        [
            Field(
                1, "layout", .oneOf("Lists", "Records", "Values"),
                "Whether a row has named columns (the default), unnamed columns, or is one value."),
            Field(
                2, "inputs", .list(.object(.modelInput)),
                "The inputs, in the order in which clients send them without names."),
            Field(
                3, "outputs", .list(.object(.modelInput)),
                "`predict` or the fields of an answer, and `predict_proba` with the classes as its categories."
            ),
        ])
}

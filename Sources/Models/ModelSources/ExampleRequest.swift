internal import ModelKinds
internal import Objects
package import ResourceModel

/// A request that a model answers. `model serve` keeps it on the deployment, for `model call` and as the
/// check of the next version.
package struct ExampleRequest: Sendable, Equatable {
    package static let annotation: String = ModelAPI.exampleAnnotation
    /// It is kept in annotations, three times over.
    package static let bodyBytesMax: Int = 48 << 10
    /// The values of one example; an image of 224 by 224 has more.
    private static let valuesMax: Int64 = 16_384

    package var path: String
    package var body: String

    package init(path: String, body: String) { (self.path, self.body) = (path, body) }

    package init?(of deployment: JSON?) {
        // A damaged annotation is as good as none.
        let json: JSON? = Resource(deployment ?? .null).annotation(Self.annotation)
            .flatMap { try? JSON(parsing: $0) }
        let check = ModelsV1alpha1.ModelCheck(json ?? .null)
        guard let path = check[optional: \.path], let body = check[optional: \.body] else {
            return nil
        }
        self.init(path: path, body: body)
    }

    /// As an entry of `spec.rollout.checks`.
    package var json: JSON {
        ModelsV1alpha1.ModelCheck.with {
            $0.path = path
            $0.body = body
        }.json
    }

    package static func speaksOpenAI(_ format: String) -> Bool {
        ["gguf", "huggingface", "onnx-embeddings", "embeddings"].contains(format)
    }

    /// Where a built-in runtime takes requests.
    package static func path(format: String, model: String) -> String {
        format == "mlflow"
            ? "/invocations"
            : format.hasSuffix("embeddings")
                ? "/v1/embeddings"
                : speaksOpenAI(format) ? "/v1/chat/completions" : "/v2/models/\(model)/infer"
    }

    package static func chat(_ prompt: String, model: String) -> JSON {
        ["model": .string(model), "messages": [["role": "user", "content": .string(prompt)]]]
    }

    /// For a chat model, a base model and an embedding model.
    package static func openAI(model: String) -> [ExampleRequest] {
        var chat: JSON = chat("Hello!", model: model)
        chat["max_tokens"] = 16
        let bodies: [(String, JSON)] = [
            ("chat/completions", chat),
            ("completions", ["model": .string(model), "prompt": "Hello", "max_tokens": 16]),
            ("embeddings", ["model": .string(model), "input": "Hello"]),
        ]
        return bodies.map { ExampleRequest(path: "/v1/" + $0, body: $1.encodedText) }
    }

    /// One row of ones, from a model's metadata in the Open Inference Protocol.
    package init?(metadata: JSON, model: String) {
        var inputs: [JSON] = []
        for input in metadata["inputs"].arrayValue ?? [] {
            let shape: [Int64] = (input["shape"].arrayValue ?? []).map {
                max(1, $0.integerValue ?? 1)
            }
            let count: Int64 = shape.reduce(1) { min($0 * min($1, 1 << 20), 1 << 20) }
            guard count <= Self.valuesMax / Int64(metadata["inputs"].arrayValue?.count ?? 1) else {
                return nil
            }
            let value: JSON =
                input["datatype"] == "BYTES" ? "text" : input["datatype"] == "BOOL" ? true : 1
            inputs.append([
                "name": input["name"] ?? "input", "shape": .array(shape.map(JSON.integer)),
                "datatype": input["datatype"] ?? "FP32",
                "data": .array(Array(repeating: value, count: Int(count))),
            ])
        }
        guard !inputs.isEmpty else { return nil }
        let body: JSON = ["inputs": .array(inputs)]
        self.init(path: "/v2/models/\(model)/infer", body: body.encodedText)
    }

    /// The same from the `signature.inputs` of an MLmodel file: columns, or one tensor of rows.
    package init?(signature inputs: [JSON]) {
        var body: JSON = .emptyObject
        if let shape = inputs.first["tensor-spec"]["shape"].arrayValue {
            guard inputs.count == 1, shape.count == 2, let count = shape[1].integerValue,
                (1...Self.valuesMax).contains(count)
            else { return nil }
            body["inputs"] = [.array(Array(repeating: 1, count: Int(count)))]
        } else {
            var row: JSON = .emptyObject
            for column in inputs {
                guard let name = column["name"].stringValue else { return nil }
                row[name] =
                    column["type"] == "string" ? "text" : column["type"] == "boolean" ? true : 1
            }
            guard !inputs.isEmpty else { return nil }
            body["dataframe_records"] = [row]
        }
        self.init(path: "/invocations", body: body.encodedText)
    }
}

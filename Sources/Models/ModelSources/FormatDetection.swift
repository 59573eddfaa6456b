package import Primitives
internal import ResourceModel

/// Tells a model's format from its files' names and first bytes. A pickle is searched for the names of
/// modules, and never loaded.
package enum FormatDetection {
    /// How much of a file's start is looked at. Of a zip archive, whose directory is at its end, as much of that follows.
    package static let headBytes: Int = 256 << 10

    private static let remedy: String = "name it with --format"
    private static let suffixes: [(format: String, suffixes: [String])] = [
        ("gguf", [".gguf"]), ("onnx", [".onnx"]),
        ("sklearn", [".joblib", ".pkl", ".pickle", ".skops"]),
        ("xgboost", [".ubj", ".bst"]), ("lightgbm", [".lgb"]), ("catboost", [".cbm"]),
        ("torchscript", [".torchscript"]),
    ]
    private static let compressions: [String] = [".gz", ".xz", ".bz2", ".lzma", ".z", ".lz4"]
    /// zlib, gzip, xz, lzma, bzip2 and LZ4, which joblib writes.
    private static let compressedStarts: [Bytes] = [
        [0x78], [0x1F, 0x8B], [0xFD, 0x37], [0x5D, 0], [0x42, 0x5A], [0x04, 0x22],
    ]

    /// Nil if the name says nothing.
    package static func format(named name: String) -> String? {
        var lower: String = name.lowercased()
        if let suffix = compressions.first(where: lower.hasSuffix) {
            lower.removeLast(suffix.count)
            return format(named: lower) == "sklearn" ? "sklearn" : nil
        }
        return suffixes.first { $0.suffixes.contains(where: lower.hasSuffix) }?.format
    }

    /// The header counts, whatever the name says.
    package static func format(ofFile name: String, head: Bytes) throws(ModelFailure) -> String {
        if let format = try format(ofHead: head, name) { return format }
        if name.hasSuffix(".py") {
            guard BytePath(name).name != "predict.py" else { return "python" }
            throw .invalid(
                "\(name) is Python code: name it predict.py, and give it `def predict(rows)`")
        }
        let named: String? = format(named: name)
        let isCompressed: Bool = compressedStarts.contains { head.starts(with: $0) }
        let isBare: Bool =
            named == nil && compressions.contains(where: name.hasSuffix) && !name.contains(".tar.")
        if isCompressed && (named == "sklearn" || isBare) { return "sklearn" }
        // XGBoost's oldest format has no signature.
        if name.hasSuffix(".bst") { return "xgboost" }
        if let named {
            throw .invalid(
                "\(name) does not begin like a file of format \(named); if it is one, \(remedy)")
        }
        if head.dropFirst(8).first == UInt8(ascii: "{") {
            throw .invalid(
                "\(name) has only weights: serve its directory, with config.json and the tokenizer")
        }
        throw .invalid(
            "cannot tell the format of \(name): \(remedy), or serve a predict.py that loads it")
    }

    private static func format(ofHead head: Bytes, _ name: String) throws(ModelFailure) -> String? {
        func has(_ text: String, within count: Int = .max) -> Bool {
            head.prefix(count).firstRange(of: text.utf8) != nil
        }
        if head.starts(with: "version https://git-lfs".utf8) {
            throw .invalid("\(name) is a Git LFS pointer: run git lfs pull")
        }
        if head.starts(with: "GGUF".utf8) { return "gguf" }
        if head.starts(with: "CBM1".utf8) { return "catboost" }
        if head.starts(with: "PK".utf8) {
            if has("/constants.pkl") { return "torchscript" }
            if has("schema.json"), !name.hasSuffix(".zip") { return "sklearn" }
        }
        if head.starts(with: "tree".utf8), has("version=", within: 32) { return "lightgbm" }
        if head.first == UInt8(ascii: "{"), has("learner", within: 64) { return "xgboost" }
        guard head.count > 2 else { return nil }
        // A ModelProto begins with ir_version, and then has the producer, the domain or the graph.
        if head[0] == 0x08, (3...40).contains(head[1]),
            [0x12, 0x1A, 0x22, 0x28, 0x32, 0x3A].contains(head[2])
        {
            return "onnx"
        }
        let isPickle: Bool =
            head[0] == 0x80 && (2...5).contains(head[1]) || head.starts(with: "ccopy_reg\n".utf8)
        // A pipeline of scikit-learn needs the package of the booster inside it.
        if isPickle, let found = ["xgboost", "lightgbm", "sklearn"].first(where: { has($0 + ".") })
        {
            return found
        }
        if isPickle && has("torch") || head.starts(with: "PK".utf8) && has("data.pkl", within: 512)
        {
            throw .invalid(
                "\(name) is a PyTorch checkpoint, which needs its code: serve a predict.py that loads it, or export it to TorchScript or ONNX"
            )
        }
        return isPickle ? format(named: name) : nil
    }

    /// - Parameter head: reads a file's start; nil where files cannot be read.
    package static func format(ofDirectory names: [String], head: (String) throws -> Bytes?) throws
        -> String
    {
        if names.contains("MLmodel") { return "mlflow" }
        if names.contains("predict.py"), let code = try head("predict.py"),
            ["def predict", "predict =", "import predict"].contains(where: {
                code.firstRange(of: $0.utf8) != nil
            })
        {
            return "python"
        }
        let hasWeights: Bool = names.contains {
            $0.hasSuffix(".safetensors") || $0.hasPrefix("pytorch_model") && $0.hasSuffix(".bin")
        }
        if hasWeights, names.contains("config.json") {
            // What is no JSON names no architecture.
            let config: JSON? = try head("config.json").flatMap { try? JSON(parsing: $0) }
            let architecture: String = config["architectures"][0].stringValue ?? ""
            let tasks: [String] = ["Sequence", "Token", "Image"].map { "For\($0)Classification" }
            if tasks.contains(where: architecture.hasSuffix), config["auto_map"] == nil {
                return "classifier"
            }
            let isEncoder: Bool =
                ["Model", "ForMaskedLM", "ForPreTraining"].contains(where: architecture.hasSuffix)
                && !architecture.contains("LMHead") && !architecture.hasPrefix("ChatGLM")
                && config["auto_map"] == nil
            return isEncoder || names.contains("modules.json") ? "embeddings" : "huggingface"
        }
        // The parts of a split GGUF are one model, and a projector is none.
        var models: [String] = names.filter { name in
            format(named: name) != nil && !BytePath(name).name.hasPrefix("mmproj")
                && !(name.hasSuffix(".gguf") && name.contains("-of-0")
                    && !name.contains("-00001-of-"))
        }
        if models.isEmpty {
            models = names.filter { ["model.json", "model.txt"].contains(BytePath($0).name) }
        }
        if models.isEmpty {
            models = try names.prefix(100).filter { name in
                try [".json", ".txt", ".pt", ".pth"].contains(where: name.hasSuffix)
                    && format(ofHead: head(name) ?? [], name) != nil
            }
        }
        guard let name = models.first else {
            throw ModelFailure.invalid(
                "found no MLmodel, no predict.py with `def predict(rows)`, no config.json with weights, and no file of a known format: \(remedy)"
            )
        }
        guard models.count == 1 else {
            throw ModelFailure.invalid(
                "it has \(models.count) models; combine them in a predict.py, or choose one with --include: "
                    + models.prefix(20).joined(separator: ", "))
        }
        if let start = try head(name) { return try format(ofFile: name, head: start) }
        guard let named = format(named: name) else {
            throw ModelFailure.invalid("cannot tell the format of \(name): \(remedy)")
        }
        return named
    }

    /// From the scheme and the last name alone.
    package static func format(ofURI uri: String) throws(ModelFailure) -> String {
        if uri.hasPrefix("models:") || uri.hasPrefix("runs:") { return "mlflow" }
        if uri.hasPrefix("oci://registry.ollama.ai/") { return "gguf" }
        if ModelPlace.fileName(of: uri) == "predict.py" { return "python" }
        guard let named = format(named: ModelPlace.fileName(of: uri)) else {
            throw .invalid("cannot tell the format from the URI: \(remedy)")
        }
        return named
    }

    /// A name for the objects, from the last part of a path or a URI; nil if nothing is left of it.
    package static func name(for source: String) -> String? {
        let last: String =
            BytePath(source.prefix { $0 != "?" && $0 != "@" }).components.last(where: {
                Int($0) == nil
            }) ?? ""
        var stem: Substring = last.lowercased().prefix { $0 != ":" }
        let known: [String] =
            suffixes.flatMap(\.suffixes) + compressions + [
                ".py", ".pt", ".pth", ".json", ".txt", ".tar", ".tgz", ".zip",
            ]
        while let suffix = known.first(where: stem.hasSuffix) { stem = stem.dropLast(suffix.count) }
        let words: [Substring] = stem.prefix(40).split {
            !($0.isASCII && ($0.isLetter || $0.isNumber))
        }
        return words.isEmpty || source.hasPrefix("data:") ? nil : words.joined(separator: "-")
    }
}

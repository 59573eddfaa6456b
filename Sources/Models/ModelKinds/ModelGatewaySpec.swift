internal import Kinds
internal import ResourceModel

extension Findings {
    /// The fields of a ModelDeployment that only its gateways read.
    mutating func modelGateway(_ json: JSON?) {
        let spec = ModelsV1alpha1.ModelDeploymentSpec(json ?? .null)
        let openAI: ModelsV1alpha1.ModelOpenAI = spec.openAI
        var names: [(path: String, value: String?)] = []
        for (index, name) in limited("spec.openAI.servedNames", openAI.servedNames) {
            names.append(("spec.openAI.servedNames[\(index)]", name))
        }
        for (index, adapter) in limited("spec.openAI.adapters", openAI.adapters) {
            names.append(("spec.openAI.adapters[\(index)].name", adapter[optional: \.name]))
            range("spec.openAI.adapters[\(index)].index", adapter.index?.json, 0...1_000)
        }
        var seen: Set<[UInt8]> = []
        for (path, name) in names {
            servedName(path, name.map(JSON.string))
            if !seen.insert(Array((name ?? "").utf8)).inserted {
                duplicate(path, name.map(JSON.string))
            }
        }
        if let name = openAI[optional: \.engineName] {
            servedName("spec.openAI.engineName", .string(name))
            if openAI.servedNames.isEmpty {
                forbidden("spec.openAI.engineName", "may be specified only with servedNames")
            }
        }
        for (index, text) in limited("spec.openAI.allowedOrigins", openAI.allowedOrigins) {
            let host: Substring? = text.firstRange(of: "://").map { text[$0.upperBound...] }
            guard
                host?.isEmpty != false || host?.utf8.contains(where: "/* ".utf8.contains) == true
                    || text.utf8.count > 253
            else { continue }
            invalid(
                "spec.openAI.allowedOrigins[\(index)]", .string(text),
                "must be SCHEME://HOST[:PORT], without a path or a wildcard")
        }
        for (index, text) in limited("spec.scaleMetrics", spec.scaleMetrics) {
            let isName: Bool = text.allSatisfy {
                $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_" || $0 == ":")
            }
            if !isName || !(1...253).contains(text.utf8.count) {
                invalid(
                    "spec.scaleMetrics[\(index)]", .string(text), "must be the name of a metric")
            }
        }
        if !spec.scaleMetrics.isEmpty, spec.maxReplicas == nil {
            forbidden("spec.scaleMetrics", "needs spec.maxReplicas")
        }
        let analysis: ModelsV1alpha1.ModelAnalysis = spec.rollout.analysis
        for (field, margin) in [
            ("maxTimeToFirstTokenIncreasePercent", analysis.maxTimeToFirstTokenIncreasePercent),
            ("maxTimePerTokenIncreasePercent", analysis.maxTimePerTokenIncreasePercent),
        ] {
            notNegative("spec.rollout.analysis.\(field)", margin?.json)
            if margin != nil, openAI.isAbsent || openAI.countTokens == false {
                forbidden(
                    "spec.rollout.analysis.\(field)", "needs spec.openAI, with tokens counted")
            }
        }
        let webhook: ModelsV1alpha1.ModelWebhook = spec.rollout.webhook
        guard !webhook.isAbsent else { return }
        requiredForm(
            "spec.rollout.webhook.service", webhook[optional: \.service].map(JSON.string),
            .dns1123Label)
        range("spec.rollout.webhook.port", webhook.port?.json, 1...65_535)
        if let path = webhook[optional: \.path],
            path.utf8.first != 0x2F || path.utf8.count > 2_048
                || !path.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        {
            invalid(
                "spec.rollout.webhook.path", .string(path),
                "must begin with / and be percent-encoded")
        }
    }

    /// They travel in an annotation.
    private mutating func limited<Item>(_ path: String, _ items: [Item]) -> [(
        offset: Int, element: Item
    )] {
        if items.count > 100 { tooMany(path, items.count, most: 100) }
        return Array(items.enumerated())
    }

    private mutating func servedName(_ path: String, _ name: JSON?) {
        let bytes: String.UTF8View = (name.stringValue ?? "").utf8
        guard !(1...253).contains(bytes.count) || bytes.contains(where: { $0 < 0x20 || $0 == 0x7F })
        else { return }
        invalid(path, name, "must have 1 to 253 bytes, and no control characters")
    }
}

extension ObjectSchema {
    static let modelGatewayFields: [Field] = [
        Field(50, "openAI", .object(.modelOpenAI), "The model speaks the OpenAI protocol."),
        Field(
            51, "apiKeys", .oneOf("Disabled", "Required"),
            "Whether requests need an API key. By default they do once a key has covered the model."
        ),
        Field(
            52, "scaleMetrics", .list(.text),
            "Scale by the sum of these metrics of the replicas, not by requests in flight."),
    ]

    static let modelOpenAI: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelOpenAI", "How the gateway serves the OpenAI protocol.",
        [
            Field(1, "servedNames", .list(.text), "Names for a request's `model`, as free text."),
            Field(
                2, "engineName", .text,
                "What replaces a served name in requests. Defaults to the model's name."),
            Field(3, "adapters", .list(.object(.modelAdapter)), "LoRA adapters of the server."),
            Field(
                4, "routing", .oneOf("LeastRequests", "Prefix"),
                "Prefix (the default) sends prompts that begin alike to the same replica."),
            Field(5, "countTokens", .boolean, "Read `usage` from responses. Defaults to true.")
                .keepingZero,
            Field(
                6, "allowedOrigins", .list(.text),
                "The web pages that may send requests (CORS). Defaults to all."),
        ])

    static let modelAdapter: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelAdapter", "A LoRA adapter that the server has loaded.",
        [
            Field(1, "name", .text, "Its name in a request's `model`.", isRequired: true),
            Field(2, "index", .int32, "For llama.cpp: its place among the --lora flags, from 0.")
                .keepingZero,
        ])

    static let modelWebhook: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelWebhook",
        "A Service that is asked whether a step of a rollout holds, passes or fails.",
        [
            Field(
                1, "service", .text, "A Service of this namespace that selects pods.",
                isRequired: true),
            Field(2, "port", .int32, "Its port, which speaks plain HTTP. Defaults to 80.")
                .keepingZero,
            Field(3, "path", .text, "With its query. Defaults to /."),
        ])

    static let modelAPIKeysStatus: ObjectSchema = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelAPIKeysStatus", "Present while requests need an API key.",
        [
            Field(1, "count", .int32, "The keys that may use the model.").keepingZero,
            Field(2, "message", .text, "Why a key is not among them."),
        ])
}

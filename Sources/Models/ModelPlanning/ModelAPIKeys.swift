internal import ModelKinds
package import ModelRouting
package import Planning
internal import Primitives
package import ResourceModel

/// An API key as its Secret has it: `key`, and optionally `models` (a name on each line),
/// `requestsPerMinute` and `tokensPerMinute`.
package struct APIKeySecret {
    package static let kind: GroupVersionKind = GroupVersionKind(
        group: "", version: "v1", kind: "Secret")

    package let key: APIKey
    /// Empty for all that speak the OpenAI protocol.
    package let models: [String]
    /// Why it cannot be used. It never quotes the Secret's data.
    package private(set) var problem: String?

    /// Nil for a Secret of another type.
    package init?(_ object: Resource) {
        let secret = CoreV1.Secret(object.json)
        guard secret.type == APIKey.secretType else { return nil }
        func lines(_ name: String) -> [String] {
            let bytes: [UInt8] = secret.data[name].flatMap(Base64.decode) ?? []
            return bytes.split { $0 == 0x0A || $0 == 0x0D }
                .map { String(decoding: $0, as: UTF8.self) }
        }
        let text: [UInt8] = Array(lines("key").joined(separator: "\n").utf8)
        var key: APIKey = APIKey(name: secret.name, key: text)
        var problem: String?
        func limit(_ name: String) -> Int? {
            guard secret.data[name] != nil else { return nil }
            let number: Int = Int(lines(name).joined(separator: " ")) ?? 0
            if !(1...1 << 40).contains(number) { problem = "\(name) must be a positive integer" }
            return number
        }
        (key.requestsPerMinute, key.tokensPerMinute) = (
            limit("requestsPerMinute"), limit("tokensPerMinute")
        )
        let known: Set<String> = ["key", "models", "requestsPerMinute", "tokensPerMinute"]
        if let other = secret.data.entries.first(where: { !known.contains($0.key) }) {
            problem = "\(other.key) is none of \(known.sorted().joined(separator: ", "))"
        }
        if text.count < APIKey.bytesMin || !text.allSatisfy({ (0x21...0x7E).contains($0) }) {
            problem = "key must have at least \(APIKey.bytesMin) ASCII characters, and no spaces"
        }
        (self.key, models, self.problem) = (key, lines("models"), problem)
    }

    /// Whether one of `models` is the name of a ModelDeployment, of its model, or a served name.
    package static func isName(_ name: String, of deployment: JSON) -> Bool {
        let model = ModelDeployment(deployment)
        let names: [String?] =
            [model.name, model.spec.model[optional: \.name]] + model.spec.openAI.servedNames
        return names.contains { $0?.utf8.elementsEqual(name.utf8) == true }
    }
}

/// Nodes may not read Secrets, so the digests of a model's keys travel in an annotation of its Service.
extension ModelRollout {
    /// With the other annotations they must stay below 256 KiB.
    private static let keysBytesMax: Int = 120_000

    /// Nil if the runtime does not declare its protocols.
    var speaksOpenAI: Bool? {
        if !deployment.spec.openAI.isAbsent { return true }
        // Why it cannot be resolved is in the status; what was known before still holds.
        guard let runtime = try? ModelResolution(deployment, version: nil, in: observed).runtime
        else {
            return service.flatMap(GatewayContract.route(of:)).flatMap { OpenAISettings($0).speaks }
        }
        let protocols: [String] = ModelsV1alpha1.ServingRuntime(runtime.json).spec.protocolVersions
        return protocols.isEmpty ? nil : protocols.contains("openai")
    }

    /// First in a plan, so that no other write that is refused delays a revocation.
    mutating func publishKeys() {
        let policy: String? = deployment.spec[optional: \.apiKeys]
        let speaks: Bool = speaksOpenAI == true
        let secrets: [APIKeySecret] = observed[APIKeySecret.kind].inNamespace(deployment.namespace)
            .compactMap(APIKeySecret.init).filter { secret in
                secret.models.isEmpty
                    ? speaks || policy == "Required"
                    : secret.models.contains { APIKeySecret.isName($0, of: deployment.json) }
            }
        let present: String? = service?.annotation(GatewayContract.keysAnnotation)
        // Deleting its last key must not open a model to everybody.
        let wasRequired: Bool = present != nil || !deployment.status.apiKeys.isAbsent
        if policy == "Required" || (policy == nil && (wasRequired || !secrets.isEmpty)) {
            var (keys, room, problem): ([APIKey], Int, String?) = ([], Self.keysBytesMax, nil)
            for secret in secrets {
                room -= secret.key.json.encoded.count + 1
                let twin: APIKey? = keys.first { $0.isSame(as: secret.key) }
                let fault: String? =
                    secret.problem ?? twin.map { "Secret \($0.name) has the same key" }
                    ?? (room < 0 ? "the model has too many keys" : nil)
                if let fault {
                    problem = problem ?? "Secret \(secret.key.name) is not used: \(fault)"
                } else {
                    keys.append(secret.key)
                }
            }
            var status = ModelsV1alpha1.ModelAPIKeysStatus.with { $0.count = keys.count }
            status[optional: \.message] = problem
            apiKeys = (JSON.array(keys.map(\.json)).encodedText, status.json)
            if let problem, deployment.status.apiKeys.message != problem {
                tell(.warning, "InvalidAPIKey", problem)
            }
        }
        guard let service, present != apiKeys?.annotation else { return }
        plan.append(
            .patch(
                service.reference,
                Resource.annotationPatch([GatewayContract.keysAnnotation: apiKeys?.annotation])))
    }

    /// Adds what the gateways need for the OpenAI protocol and for scaling.
    func addServingSettings(to settings: inout ServingV1.GatewaySettings) {
        let spec: ModelsV1alpha1.ModelDeploymentSpec = deployment.spec
        if let speaks = speaksOpenAI {
            settings.openAI = spec.openAI.json
            settings.openAI["speaks"] = .bool(speaks)
        }
        settings[optional: \.scaleMetrics] = spec[optional: \.scaleMetrics]
        let most: Int = max(deployment.spec.maxReplicas ?? 0, deployment.replicas)
        guard most > 1 else { return }
        settings.backlog = .init(replicas: most, requests: ModelScaling.target(of: deployment))
    }
}

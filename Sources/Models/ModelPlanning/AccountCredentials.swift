internal import Planning
internal import ResourceModel

/// Finds a source's Secret among those of a ServiceAccount, by its keys, as KServe does.
enum AccountCredentials {
    static let accountKind: GroupVersionKind = GroupVersionKind(
        group: "", version: "v1", kind: "ServiceAccount")
    static let secretKind: GroupVersionKind = GroupVersionKind(
        group: "", version: "v1", kind: "Secret")

    private static let keys: [Substring: [String]] = [
        "s3": ["AWS_SECRET_ACCESS_KEY", "awsSecretAccessKey"], "hf": ["HF_TOKEN"],
        "gs": ["gcloud-application-credentials.json"], "oci": [".dockerconfigjson"],
        "http": ["https-host"], "https": ["https-host"],
    ]

    static func mayBe(in secret: Resource) -> Bool {
        keys.values.joined().contains { secret.json["data"][$0] != nil }
    }

    static func areUsed(by deployment: JSON) -> Bool {
        deployment["spec"]["model"]["credentials"] == "ServiceAccount"
    }

    static func secretName(for uri: String, of deployment: ModelDeployment, in observed: Observed)
        -> String?
    {
        guard areUsed(by: deployment.json), let wanted = keys[uri.prefix { $0 != ":" }] else {
            return nil
        }
        let spec: JSON? = deployment.json["spec"]
        let pod: JSON? = spec["template"]["spec"]
        let name: JSON? =
            spec["serviceAccountName"] ?? pod["serviceAccountName"] ?? pod["serviceAccount"]
        let account: JSON? =
            observed[accountKind][ObjectKey(deployment.namespace, name.stringValue ?? "default")]?
            .json
        let names: [String] = [
            pod["imagePullSecrets"], account["secrets"], account["imagePullSecrets"],
        ]
        .flatMap { $0.arrayValue ?? [] }.compactMap { $0["name"].stringValue }
        let annotated: String? =
            account["metadata"]["annotations"]["serving.kserve.io/storageSecretName"].stringValue
        return ((annotated.map { [$0] } ?? []) + names).first { name in
            let data: JSON? = observed[secretKind][ObjectKey(deployment.namespace, name)]?.json[
                "data"]
            return wanted.contains { data[$0] != nil }
        }
    }
}

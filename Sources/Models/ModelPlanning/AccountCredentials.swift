internal import ModelKinds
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
        keys.values.joined().contains { CoreV1.Secret(secret.json).data[$0] != nil }
    }

    static func areUsed(by deployment: JSON) -> Bool {
        ModelDeployment(deployment).spec.model.credentials == "ServiceAccount"
    }

    static func secretName(for uri: String, of deployment: ModelDeployment, in observed: Observed)
        -> String?
    {
        guard areUsed(by: deployment.json), let wanted = keys[uri.prefix { $0 != ":" }] else {
            return nil
        }
        let pod: ModelsV1alpha1.ModelPodSpec = deployment.spec.template.spec
        let name: String? =
            deployment.spec[optional: \.serviceAccountName] ?? pod[optional: \.serviceAccountName]
            ?? pod[optional: \.serviceAccount]
        let account = CoreV1.ServiceAccount(
            observed[accountKind][ObjectKey(deployment.namespace, name ?? "default")]?.json ?? .null
        )
        let names: [String] =
            pod.imagePullSecrets.map(\.name) + account.secrets.map(\.name)
            + account.imagePullSecrets.map(\.name)
        let annotated: String? = account.annotation("serving.kserve.io/storageSecretName")
        return ((annotated.map { [$0] } ?? []) + names).first { name in
            let secret = CoreV1.Secret(
                observed[secretKind][ObjectKey(deployment.namespace, name)]?.json ?? .null)
            return wanted.contains { secret.data[$0] != nil }
        }
    }
}

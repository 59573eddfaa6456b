package import APIClient
internal import HTTPClient
internal import ModelSources
internal import Objects
internal import Primitives
package import ResourceModel

/// What a download's settings take from the cluster.
extension ModelAccess {
    private static let s3Annotations: [String: String] = [
        "s3-endpoint": "S3_ENDPOINT", "s3-usehttps": "S3_USE_HTTPS",
        "s3-region": "AWS_DEFAULT_REGION",
        "s3-usevirtualbucket": "S3_USER_VIRTUAL_BUCKET",
    ]
    private static let synonyms: [String: String] = [
        "awsAccessKeyID": "AWS_ACCESS_KEY_ID", "awsSecretAccessKey": "AWS_SECRET_ACCESS_KEY",
        "MLFLOW_S3_ENDPOINT_URL": "AWS_ENDPOINT_URL",
    ]

    /// Reads a Secret, also in KServe's spelling, which keeps an endpoint in annotations.
    mutating func read(_ object: JSON) {
        for (key, value) in CoreV1.Secret(object).data.entries {
            secret[key] = Base64.decode(value).map { String(decoding: $0, as: UTF8.self) }
        }
        let notes: StringMap = CoreV1.Secret(object).metadata.annotations
        for (name, key) in Self.s3Annotations where secret[key] == nil {
            secret[key] = notes["serving.kserve.io/" + name]
        }
        for (name, key) in Self.synonyms where secret[key] == nil { secret[key] = secret[name] }
        if notes["serving.kserve.io/s3-useanoncredential"] == "true" {
            (secret["AWS_ACCESS_KEY_ID"], secret["AWS_SECRET_ACCESS_KEY"]) = (nil, nil)
        }
        if let host = self["S3_ENDPOINT"], !host.contains("://"), self["S3_USE_HTTPS"] == "0" {
            secret["S3_ENDPOINT"] = "http://" + host
        }
    }

    /// The same for a node, which looks up the Services that the Secret names.
    package mutating func read(_ object: JSON, _ client: ObjectClient) async {
        read(object)
        let namespace: String = CoreV1.Secret(object).namespace
        for key in [
            "S3_ENDPOINT", "AWS_ENDPOINT_URL", "HF_ENDPOINT", "STORAGE_EMULATOR_HOST",
            "MLFLOW_TRACKING_URI",
        ] {
            guard let url = self[key] else { continue }
            let resolved: String = await Self.resolvingService(in: url, from: namespace, client)
            let hosts: [String] = [url, resolved].map {
                String(RedactedURL($0).authority.prefix { $0 != ":" })
            }
            // The URL keeps the name, which a server may check in `Host`.
            if hosts[0] != hosts[1] { serviceAddresses[hosts[0]] = hosts[1] }
        }
    }

    /// Nodes do not ask the cluster's DNS. This puts a Service's address in place of its name, as a
    /// pod of the namespace would resolve it. With TLS the name has to stay.
    package static func resolvingService(
        in url: String, from namespace: String, _ client: ObjectClient
    )
        async -> String
    {
        let host: Substring = RedactedURL(url).authority.prefix { $0 != ":" }
        let labels: [String] = host.split(separator: ".").map(String.init)
        guard url.hasPrefix("http://" + host), let name = labels.first, name != "localhost",
            [[], ["svc"], ["svc", "cluster", "local"]].contains(Array(labels.dropFirst(2))),
            // Any other name is the resolver's.
            let service = try? await client.get(
                ObjectClient.Address(
                    .service, namespace: labels.dropFirst().first ?? namespace, name: name)),
            case let address = CoreV1.Service(service).spec.clusterIP,
            address.first?.isNumber == true
        else { return url }
        return "http://" + address + url.dropFirst(7 + host.count)
    }

    /// Servers quote what they were sent.
    func redacting(_ given: String) -> String {
        var text: String = given
        for key in secret.keys where !key.contains("ENDPOINT") && !key.contains("REGION") {
            if let value = self[key], value.count > 5 { text.replace(value, with: "[\(key)]") }
        }
        return text
    }

    /// KServe's form: `headers`, as JSON or as lines, for the host in `https-host` alone.
    func kserveHeaders(for address: String) -> [HTTPHeader]? {
        guard let host = self["https-host"] else { return nil }
        let authority: String = RedactedURL(address).authority
        guard host == authority || host == authority.prefix(while: { $0 != ":" }) else { return [] }
        let text: String = secret["headers"] ?? ""
        let pairs: [(String, String)] =
            (try? JSON(parsing: text)).objectValue?.members.map {
                ($0.name, $0.value.stringValue ?? "")
            }
            ?? text.split(whereSeparator: \.isNewline).map { line in
                (
                    String(line.prefix { $0 != ":" }),
                    String(line.drop { $0 != ":" }.dropFirst().drop { $0 == " " })
                )
            }
        return pairs.filter { ($0 + $1).isHeaderValue }.map(HTTPHeader.init)
    }
}

extension String {
    package var isHeaderValue: Bool { utf8.allSatisfy { (0x20...0x7E).contains($0) } }
}

extension HTTPAnswer {
    /// Null if the body is no JSON.
    func json() async throws(HTTPFailure) -> JSON {
        let bytes: Bytes = try await body(bytesMax: 64 << 20)
        return (try? JSON(parsing: bytes)) ?? .null
    }
}

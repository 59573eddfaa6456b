internal import APIClient
package import HTTPClient
package import ModelKinds
package import ModelSources
internal import Primitives
package import ResourceModel

/// The REST API of an MLflow tracking server. The Secret has the names of MLflow's own variables.
package struct MLflowClient: Sendable {
    let base: String
    let headers: [HTTPHeader]
    private let access: ModelAccess
    private let web: HTTPConnectionPool

    package init(_ access: ModelAccess, web: HTTPConnectionPool? = nil) throws(ModelFailure) {
        guard let uri = access["MLFLOW_TRACKING_URI"],
            uri.hasPrefix("http://") || uri.hasPrefix("https://")
        else {
            throw .unavailable("the Secret has no MLFLOW_TRACKING_URI with an http or https URL")
        }
        base = ModelDownload.withoutTrailingSlashes(uri)
        if let user = access["MLFLOW_TRACKING_USERNAME"] {
            let pair: String = Base64.encode(
                "\(user):\(access["MLFLOW_TRACKING_PASSWORD"] ?? "")".utf8)
            headers = [HTTPHeader("Authorization", "Basic " + pair)]
        } else {
            headers = access["MLFLOW_TRACKING_TOKEN"].map { [.bearer($0)] } ?? []
        }
        (self.access, self.web) = (access, web ?? HTTPConnectionPool(access.identity))
    }

    /// The registry's record of the version that a URI names now; nil for a run or a logged model.
    package func version(_ uri: RegistryURI) async throws(ModelFailure) -> JSON? {
        let found: JSON?
        switch uri {
        case .alias(let name, let alias):
            found = try await get(
                "mlflow/registered-models/alias", ["name": name, "alias": alias])["model_version"]
        case .version(let name, let number):
            found = try await get("mlflow/model-versions/get", ["name": name, "version": number])[
                "model_version"]
        case .stage(let name, let stage):
            var query: JSON = ["name": .string(name)]
            if stage.lowercased() != "latest" { query["stages"] = [.string(stage)] }
            let all: JSON = try await call("mlflow/registered-models/get-latest-versions", query)
            found = all["model_versions"].arrayValue?.max {
                Self.number(of: $0) < Self.number(of: $1)
            }
        case .logged, .run: return nil
        }
        guard Self.number(of: found) > 0 else { throw .unavailable("MLflow has no such version") }
        return found
    }

    package static func number(of version: JSON?) -> Int {
        version["version"].stringValue.flatMap { Int($0) } ?? 0
    }

    package func run(_ id: String) async throws(ModelFailure) -> JSON? {
        try await get("mlflow/runs/get", ["run_id": id])["run"]
    }

    package func loggedModel(_ id: String) async throws(ModelFailure) -> JSON? {
        try await get("mlflow/logged-models/" + ObjectClient.escaped(id), [:])["model"]["info"]
    }

    package func setTag(_ key: String, to value: String, name: String, version: String)
        async throws(ModelFailure)
    {
        _ = try await call(
            "mlflow/model-versions/set-tag",
            [
                "name": .string(name), "version": .string(version), "key": .string(key),
                "value": .string(value),
            ])
    }

    /// Where the files are, as a URI of an artifact store.
    func location(of uri: RegistryURI) async throws(ModelFailure) -> String {
        var next: RegistryURI = uri
        // A version may name a run or another version as its source.
        for _ in 0..<5 {
            let found: JSON?
            switch next {
            case .alias, .stage:
                throw .invalid(
                    "a volume needs one version; only a ModelDeployment follows an alias")
            case .version(let name, let number):
                found = try await get(
                    "mlflow/model-versions/get-download-uri", ["name": name, "version": number])[
                        "artifact_uri"]
            case .logged(let id): found = try await loggedModel(id)["artifact_uri"]
            case .run(let id, let path): found = try await location(ofRun: id, path)
            }
            guard let text = found.stringValue else { break }
            guard let inner = RegistryURI(text) else { return text }
            next = inner
        }
        throw .unavailable("MLflow names no location for its files")
    }

    /// MLflow 3 keeps a run's models apart from its other artifacts, under their names.
    private func location(ofRun id: String, _ path: String) async throws(ModelFailure) -> JSON? {
        let record: JSON? = try await run(id)
        for output in (record["outputs"]["model_outputs"].arrayValue ?? []).suffix(100).reversed() {
            let info: JSON? = try await loggedModel(output["model_id"].stringValue ?? "")
            guard info["name"].stringValue == BytePath(path).head else { continue }
            return info["artifact_uri"].stringValue.map {
                .string($0 + "/" + (BytePath(path).tail ?? ""))
            }
        }
        return record["info"]["artifact_uri"].stringValue.map { .string($0 + "/" + path) }
    }

    func get(_ path: String, _ query: KeyValuePairs<String, String>) async throws(ModelFailure)
        -> JSON
    {
        let text: String = query.map { "\($0)=\(ObjectClient.escaped($1))" }.joined(separator: "&")
        return try await call(text.isEmpty ? path : path + "?" + text, nil)
    }

    private func call(_ path: String, _ body: JSON?) async throws(ModelFailure) -> JSON {
        let type: [HTTPHeader] = body == nil ? [] : [HTTPHeader("Content-Type", "application/json")]
        let (status, json): (Int, JSON)
        do throws(HTTPFailure) {
            let answer: HTTPAnswer = try await web.send(
                HTTPRequest(
                    body == nil ? "GET" : "POST", "\(base)/api/2.0/\(path)",
                    headers: headers + type,
                    body: body?.encoded, timeout: .seconds(30)))
            (status, json) = (answer.status, try await answer.json())
        } catch {
            throw .unavailable("MLflow: " + access.redacting("\(error)"))
        }
        if status == 200, json.objectValue != nil { return json }
        var text: String =
            status == 200 ? "the response is not JSON" : "\(ModelFailure.answer(status: status))"
        if json["error_code"] != nil, let message = json["message"].stringValue { text = message }
        throw .unavailable("MLflow: " + access.redacting(text).prefix(300))
    }
}

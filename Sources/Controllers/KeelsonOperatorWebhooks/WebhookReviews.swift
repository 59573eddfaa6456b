internal import KeelsonOperator
internal import Primitives

/// AdmissionReview and ConversionReview, version v1.
extension WebhookSet {
    /// Nil for an unknown path.
    func respond(to request: JSON?, at path: Substring) async -> JSON? {
        switch path {
        case "/convert": conversion(request)
        case "/mutate": await admission(request, mutating: true)
        case "/validate": await admission(request, mutating: false)
        default: nil
        }
    }

    private func conversion(_ request: JSON?) -> JSON {
        do {
            let objects: [JSON] = try (request["objects"].arrayValue ?? []).map {
                try convert($0, to: request["desiredAPIVersion"].stringValue ?? "")
            }
            return ["result": ["status": "Success"], "convertedObjects": .array(objects)]
        } catch {
            return ["result": ["status": "Failure", "message": .string(Engine.text(error))]]
        }
    }

    private func admission(_ request: JSON?, mutating: Bool) async -> JSON {
        let given: JSON = request["object"] ?? .emptyObject
        do {
            let old: JSON? = request["oldObject"].flatMap { $0.isNull ? nil : $0 }
            let object: JSON = try await admit(given, old: old, mutating: mutating)
            guard object != given else { return ["allowed": true] }
            let names: Set<String> = Set(
                [given, object].flatMap { $0.objectValue?.members.map(\.name) ?? [] })
            let patch: [JSON] = names.sorted().filter { given[$0] != object[$0] }.map { name in
                let path: JSON = .string(
                    "/" + name.replacing("~", with: "~0").replacing("/", with: "~1"))
                return object[name].map { ["op": "add", "path": path, "value": $0] } ?? [
                    "op": "remove", "path": path,
                ]
            }
            return [
                "allowed": true, "patchType": "JSONPatch",
                "patch": .string(Base64.encode(JSON.array(patch).encoded)),
            ]
        } catch {
            return [
                "allowed": false, "status": ["code": 403, "message": .string(Engine.text(error))],
            ]
        }
    }
}

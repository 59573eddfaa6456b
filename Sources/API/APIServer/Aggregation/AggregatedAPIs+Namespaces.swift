internal import HTTPClient
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// Deletes the objects that aggregated APIs have in a terminating namespace. Otherwise they would
/// pass to the next namespace of that name.
extension AggregatedAPIs {
    private static let namespaceController = UserInfo(
        name: "system:serviceaccount:kube-system:namespace-controller",
        groups: [UserInfo.mastersGroup])

    /// Objects that this call deletes count as remaining, so the next call verifies that they are gone.
    func empty(_ namespace: String, noting remains: inout DeletionConditions) async {
        var seen: Set<String> = []
        for service in remoteAPIServices.map(ApiregistrationV1.APIService.init) {
            let groupVersion: String = "\(service.spec.group)/\(service.spec.version)"
            guard let list = aggregator.resourceLists.withLock({ $0[service.name] }) else {
                if Self.isAwaited(service, by: namespace) {
                    remains.unavailable.append(groupVersion)
                }
                continue
            }
            for resource in list["resources"].arrayValue ?? [] where resource["namespaced"] == true
            {
                let plural: String = resource["name"].stringValue ?? ""
                let name: String = "\(plural).\(service.spec.group)"
                let verbs: [JSON] = resource["verbs"].arrayValue ?? []
                guard BytePath(plural).isFileName, verbs.contains("list"), verbs.contains("delete"),
                    seen.insert(name).inserted
                else { continue }
                let path: String =
                    "/apis/\(groupVersion)/namespaces/\(namespace)/\(Self.escaped(plural))"
                do {
                    let page: JSON? = try await call("GET", path + "?limit=100", on: service)
                    for object in (page["items"].arrayValue ?? []).map(Resource.init) {
                        remains.add(oneOf: name, finalizers: object.finalizers)
                        guard !object.isTerminating else { continue }
                        _ = try await call(
                            "DELETE", path + "/" + Self.escaped(object.name), on: service)
                    }
                } catch {
                    remains.failure = "\(name): \(error)"
                    break
                }
            }
        }
    }

    /// Whether a namespace waits for an unavailable API. The metrics APIs store nothing, and a
    /// server whose Service is gone will not return.
    private static func isAwaited(_ service: ApiregistrationV1.APIService, by namespace: String)
        -> Bool
    {
        !("." + service.spec.group).hasSuffix(".metrics.k8s.io")
            && service.spec.service?.namespace != namespace
            && !service.status.conditions.contains { $0.reason == "ServiceNotFound" }
    }

    /// - Returns: nil if the object or resource does not exist.
    private func call(_ method: String, _ path: String, on service: ApiregistrationV1.APIService)
        async throws -> JSON?
    {
        let request = HTTPClient.HTTPRequest(
            method, path, headers: [HTTPHeader("Accept", "application/json")], timeout: .seconds(5))
        let answer: HTTPAnswer = try await send(
            request, to: service.json, as: Self.namespaceController)
        let body: Bytes = try await answer.body(bytesMax: 256 << 20)
        guard answer.status != 404 else { return nil }
        guard (200..<300).contains(answer.status) else {
            throw CallFailure("\(method) \(path) failed with status \(answer.status)")
        }
        return body.isEmpty ? nil : try JSON(parsing: body)
    }
}

internal import APIServer
internal import NIOCore
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Transport

extension PodConnections {
    /// `pods/NAME/log`: the answer is a stream of text.
    func log(_ call: ResourceCall, _ verb: String, _ exchange: Exchange) async throws(APIFailure) {
        guard verb == "get" else { throw .methodNotAllowed(call.kind, verb) }
        guard let object = try await store.object(call.key) else {
            throw .notFound(call.kind, call.name)
        }
        let pod = try call.resource.parse(object)
        let container = try Self.container(
            of: pod, named: call.request.query["container"] ?? "", call.name)
        let query = try PodLogQuery(
            call.request.query, container: container, nowSeconds: surroundings.now())
        guard Pod(pod).nodeName != nil else {
            throw .badRequest("pod \(call.name) does not have a host assigned")
        }
        if try await passOn(call, of: pod, exchange) { return }
        if call.request.header("upgrade")?.lowercased() == "websocket" {
            return try await log(of: pod, query, overWebSocket: exchange)
        }
        try await exchange.stream(status: 200, headers: [("content-type", "text/plain")]) { give in
            try await podStreams.readLog(of: pod, query, give)
        }
    }

    /// The container that is meant, in kubectl's words where that is not clear.
    static func container(
        of pod: JSON, named name: String, _ podName: String
    ) throws(APIFailure) -> String {
        let names: [String] = Pod(pod).spec.containersOfAllTypes.map(\.name)
        if !name.isEmpty {
            guard names.contains(name) else {
                throw .badRequest("container \(name) is not valid for pod \(podName)")
            }
            return name
        }
        let main: [String] = Pod(pod).spec.containers.map(\.name)
        guard main.count == 1 else {
            throw .badRequest(
                "a container name must be specified for pod \(podName), choose one of: "
                    + "[\(main.joined(separator: " "))]")
        }
        return main[0]
    }
}

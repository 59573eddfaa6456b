internal import APIServer
internal import ClusterRecords
internal import NIOCore
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Transport

/// Requests for pods of other nodes, which the servers there answer.
extension PodConnections {
    /// Passes a request on to the server of a pod's node, with the rights of who makes it.
    /// - Returns: whether it did; else the pod is of this node, or nobody knows the way.
    func passOn(
        _ call: ResourceCall, of pod: JSON, _ exchange: Exchange
    ) async throws(APIFailure) -> Bool {
        let node = pod.value(at: "spec.nodeName").stringValue ?? ""
        guard node != facts.nodeName else { return try await passOnToOwnNode(call, exchange) }
        guard exchange.request.header(Exchange.mark) == nil else { return false }
        let target: RequestRelay.Target
        let headers: [(name: String, value: String)]
        if let kubelet = try await kubelet(of: node, pod, call) {
            target = kubelet
            // A kubelet refuses a request that accepts only JSON.
            headers =
                Exchange.relayedHeaders(of: exchange.request).filter { $0.name != "accept" }
                + [("host", "\(kubelet.host):\(kubelet.port)"), ("content-length", "0")]
        } else if let way = try await NodeEndpoint.find(node, store) {
            target = way.target
            headers = try self.headers(of: exchange.request, for: call.user, way)
        } else {
            try await checkConnected(node)
            return false
        }
        try await relay(
            exchange, to: target, headers: headers,
            failure: "the server of node \(GoText.quoted(node)), \(target.host):\(target.port), "
                + "is out of reach")
        return true
    }

    /// Throws for a node whose addresses a restore has removed: until it connects to this cluster,
    /// it and its pods may be those of the original.
    func checkConnected(_ name: String) async throws(APIFailure) {
        let keys: RegistryKeys = RegistryKeys(group: "", resource: "nodes", isNamespaced: false)
        guard name != facts.nodeName,
            let stored = try await store.object(keys.key(namespace: nil, name: name)),
            let status = StoredObject(stored.bytes)?.value(at: "status"),
            status["nodeInfo"]["kubeletVersion"].stringValue?.isEmpty == false,
            (status["addresses"].arrayValue ?? []).isEmpty
        else { return }
        throw .serviceUnavailable("node \(GoText.quoted(name)) has not connected to this cluster")
    }

    /// The same for a request that concerns a node of Keelson itself.
    func passOn(
        _ call: ResourceCall, toNode node: String, _ exchange: Exchange
    ) async throws(APIFailure) -> Bool {
        guard exchange.request.header(Exchange.mark) == nil,
            let way = try await NodeEndpoint.find(node, store)
        else { return false }
        try await relay(
            exchange, to: way.target, headers: headers(of: exchange.request, for: call.user, way),
            failure: "node \(GoText.quoted(node)), \(way.address), is out of reach")
        return true
    }

    /// The same for the node agent in this server's child process.
    func passOnToOwnNode(_ call: ResourceCall, _ exchange: Exchange) async throws(APIFailure) -> Bool {
        guard let find = cluster?.ownNode else { return false }
        guard let way = NodeEndpoint(json: await find()) else {
            throw .serviceUnavailable("the node agent is not running on this server yet")
        }
        try await relay(
            exchange, to: way.target, headers: headers(of: exchange.request, for: call.user, way),
            failure: "this server's node agent is out of reach")
        return true
    }

    private func headers(
        of request: HTTPRequest, for user: UserInfo, _ way: NodeEndpoint
    ) throws(APIFailure) -> [(name: String, value: String)] {
        // As headers they would say something else.
        let hasOddName = ([user.name, user.uid] + user.groups).contains { text in
            text.hasPrefix(" ") || text.hasSuffix(" ")
                || text.utf8.contains { $0 < 0x20 || $0 == 0x7F }
        }
        guard !hasOddName else {
            throw .badRequest("user \(GoText.quoted(user.name)) cannot be sent to another server")
        }
        var headers = Exchange.relayedHeaders(of: request)
        headers += [
            ("host", way.address), ("authorization", "Bearer \(way.token)"), (Exchange.mark, "1"),
            ("impersonate-user", user.name), ("content-length", "0"),
        ]
        headers += user.groups.map { ("impersonate-group", $0) }
        if !user.uid.isEmpty { headers.append(("impersonate-uid", user.uid)) }
        return headers
    }

    /// Lets other servers know the way to this one's node. A store that takes no writes, as a full
    /// one, is asked until it does: this server is needed to mend it.
    func announce(_ way: NodeEndpoint) async {
        guard let node = facts.nodeName else { return }
        var isTold = false
        while !Task.isCancelled {
            do {
                return try await way.publish(for: node, store)
            } catch {
                if !isTold {
                    log.warning(
                        "failed to publish this server's address",
                        metadata: ["reason": "\(error.message)"])
                }
                isTold = true
            }
            // Cancelled: nobody needs to know any more.
            try? await surroundings.clock.sleep(for: .seconds(1))
        }
    }
}

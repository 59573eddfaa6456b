internal import APIServer
internal import Objects
internal import Primitives
package import ResourceModel

/// The read-only pages of the kubelet API on this machine's node.
package protocol KubeletReadOnlyAPI: Sendable {
    /// - Parameter isBrief: `only_cpu_and_memory` was asked for.
    func nodePage(_ path: [String], isBrief: Bool) async throws(APIFailure)
        -> (contentType: String, body: [UInt8])
}

extension KubeletReadOnlyAPI {
    package func nodePage(_ path: [String], isBrief: Bool) async throws(APIFailure)
        -> (contentType: String, body: [UInt8])
    {
        throw .serviceUnavailable("this server has no node")
    }
}

/// `nodes/proxy` to Keelson's own nodes. It takes the way of logs and exec, so it also works for a
/// node whose port this server cannot reach.
extension PodConnections {
    /// - Parameter status: of a Node.
    static func isKeelson(_ status: NodeStatus) -> Bool {
        status.nodeInfo.kubeletVersion.hasSuffix("-keelson")
    }

    /// Nil if the request is for a stock kubelet, or for another port of the node.
    func nodePage(
        of node: JSON, _ proxy: ProxyRequest, _ call: ResourceCall, _ exchange: Exchange
    ) async throws(APIFailure) -> Outcome? {
        let status: NodeStatus = Node(node).status
        guard Self.isKeelson(status),
            proxy.port.isEmpty || Int(proxy.port) == status.daemonEndpoints.kubeletEndpoint.Port
        else { return nil }
        if proxy.name == facts.nodeName {
            if try await passOnToOwnNode(call, exchange) { return .stream }
            return .answer(try await nodePage(call.address.remainder, call.request))
        }
        guard try await passOn(call, toNode: proxy.name, exchange) else {
            throw .serviceUnavailable("node \(GoText.quoted(proxy.name)) has published no address")
        }
        return .stream
    }

    func nodePage(_ path: [String], _ request: HTTPRequest) async throws(APIFailure) -> Answer {
        guard ["GET", "HEAD"].contains(request.method) else {
            throw .methodNotAllowed(GroupName("nodes", group: ""), request.method)
        }
        guard path.first != "logs" || request.query["query"] == nil else {
            throw .badRequest("node log queries are not supported: name a file below /logs/")
        }
        let (type, body): (String, Bytes) = try await podStreams.nodePage(
            path, isBrief: try request.query.flag("only_cpu_and_memory") == true)
        return Answer(contentType: type, body: body)
    }
}

extension HTTPRequest {
    /// A request for a kubelet's streams as the API has it; nil for any other. Servers of earlier
    /// releases take each node that names a port for a stock kubelet.
    var asPodStream: HTTPRequest? {
        let subresources: [String: String] = [
            "containerLogs": "log", "exec": "exec", "attach": "attach",
            "portForward": "portforward",
        ]
        guard (3...4).contains(segments.count), let subresource = subresources[segments[0]] else {
            return nil
        }
        let names: [Substring: Substring] = [
            "input": "stdin", "output": "stdout", "error": "stderr", "port": "ports",
        ]
        var pairs: [String] = target.drop { $0 != "?" }.dropFirst().split(separator: "&").map {
            let name: Substring = $0.prefix { $0 != "=" }
            return String(names[name] ?? name) + $0.dropFirst(name.count)
        }
        pairs += segments.dropFirst(3).map { "container=" + $0 }
        guard let query = try? QueryParameters(pairs.joined(separator: "&")[...]) else {
            return nil
        }
        var request: HTTPRequest = self
        request.segments = [
            "api", "v1", "namespaces", segments[1], "pods", segments[2], subresource,
        ]
        request.query = query
        return request
    }
}

internal import APIServer
internal import NIOCore
internal import ResourceModel
internal import Transport

extension PodConnections {
    /// `pods/NAME/portforward`: connections to ports of a pod.
    func forwardPorts(
        _ call: ResourceCall, _ verb: String, _ exchange: Exchange
    ) async throws(APIFailure) {
        let pod = try await hostedPod(call, verb)
        if try await passOn(call, of: pod, exchange) { return }
        try await podStreams.checkReach(of: pod)
        let ports = try ChannelForwarding.ports(in: call.request.query)
        let offered = exchange.request.header("sec-websocket-protocol") ?? ""
        // As the kubelet does, a WebSocket without a subprotocol has channels.
        let isPlain = offered.isEmpty && exchange.request.header("sec-websocket-key") != nil
        let hasChannels = !ports.isEmpty && (isPlain || offered.contains(ChannelForwarding.subprotocol))
        let spoken = hasChannels ? [ChannelForwarding.subprotocol, ""] : PortForwarding.subprotocols
        guard let socket = try await upgrade(exchange, speaking: spoken, overSPDY: ["portforward.k8s.io"])
        else { return }
        defer { loop.execute { [inlet = exchange.inlet] in inlet.value.conversationEnded() } }
        let uid = pod.value(at: "metadata.uid").stringValue ?? ""
        let name = "\(call.name), uid \(uid)"
        let connect: @Sendable (Int) async throws -> any PodConnection = { [podStreams] port in
            try await podStreams.connect(to: pod, port: port)
        }
        if hasChannels {
            await ChannelForwarding(socket: socket, ports: ports, pod: name, connect: connect).run()
        } else {
            await PortForwarding(socket: socket, pod: name, connect: connect).run()
        }
    }
}

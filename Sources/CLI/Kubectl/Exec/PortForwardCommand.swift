internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Dispatch
internal import FoundationEssentials
internal import Glibc
internal import HTTPClient
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Transport

package struct PortForwardCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "port-forward", abstract: "Forward local ports to a pod.",
        discussion: """
            keelson port-forward service/web 8080:80
            keelson port-forward pod/db :5432
            """)
    @Argument(help: "POD or TYPE/NAME.", completion: Completion.pods(behind: 1)) var target: String
    @Argument(help: "[LOCAL_PORT:]REMOTE_PORT; an empty local port is a free one.") var ports:
        [String]
    @Option(help: "Addresses to listen on, separated by commas.") var address: String = "localhost"
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        let pod: JSON = try PodChoice.pod(target, session)
        guard Pod(pod).phase == .running else {
            throw CommandFailure(
                "unable to forward port because pod is not running. Current status=\(Pod(pod).status.phase?.rawValue ?? "")"
            )
        }
        let named: ObjectPlace? =
            target.contains("/") ? try ResourceArguments.places([target], session)[0] : nil
        let service: JSON? = try named.flatMap {
            $0.kind.kind == "Service" ? try session.get($0) : nil
        }
        let place: ObjectPlace = ObjectPlace(
            try session.directory.kind(named: "pods"), namespace: pod.objectNamespace,
            name: pod.objectName)
        let path: String = try place.path("portforward")
        // A refusal comes now, and not at the first connection.
        _ = try PortTunnel(session.client, path)
        for (local, remote) in try ports.map({ try mapping($0, Pod(pod), service) }) {
            for listener in try listen(on: local, to: remote) {
                Self.serve(listener, remote, path, session.client.endpoint)
            }
        }
        while try session.find(place).map({ Pod($0).uid == Pod(pod).uid && !Pod($0).isFinished })
            == true
        {
            Standard.pause(.seconds(5))
        }
        throw CommandFailure("lost connection to pod")
    }

    private func mapping(_ text: String, _ pod: Pod, _ service: JSON?) throws -> (
        local: Int, remote: Int
    ) {
        let parts: [String] = text.split(separator: ":", omittingEmptySubsequences: false).map(
            String.init)
        var wanted: JSON =
            Int64(parts[parts.count - 1]).map(JSON.integer) ?? .string(parts[parts.count - 1])
        var usual: Int?
        if let service {
            guard
                let port = CoreV1.Service(service).spec.ports.first(where: {
                    wanted == .integer(Int64($0.port))
                        || wanted.stringValue == $0.name && !$0.name.isEmpty
                })
            else {
                throw CommandFailure(
                    "Service \(service.objectName) does not have a service port \(parts[parts.count - 1])"
                )
            }
            wanted = port.targetPort ?? wanted
            usual = port.port
        }
        guard
            let remote = wanted.integerValue.map(Int.init)
                ?? pod.spec.port(named: wanted.stringValue ?? "", transport: "TCP")
        else {
            throw CommandFailure(
                "Pod '\(pod.name)' does not have a named port '\(wanted.stringValue ?? "")'")
        }
        guard parts.count <= 2, (1...65_535).contains(remote),
            let local = parts.count == 1
                ? usual ?? remote : parts[0].isEmpty ? 0 : UInt16(parts[0]).map(Int.init)
        else { throw CommandFailure("invalid port format '\(text)'") }
        return (local, remote)
    }

    private func listen(on local: Int, to remote: Int) throws -> [LocalListener] {
        var listeners: [LocalListener] = []
        for name in [address].apart {
            for host in name == "localhost" ? ["127.0.0.1", "::1"] : [name] {
                do {
                    listeners.append(
                        try LocalListener(address: host, port: listeners.first?.port ?? local))
                } catch  where name == "localhost" && host == "::1" {
                    // The machine may have no IPv6.
                    continue
                }
                Standard.say(
                    "Forwarding from \(host.contains(":") ? "[\(host)]" : host):\(listeners[0].port) -> \(remote)"
                )
            }
        }
        return listeners
    }

    /// Each connection has a thread and a tunnel of its own, so that a slow one holds up no other.
    private static func serve(
        _ listener: LocalListener, _ remote: Int, _ path: String, _ endpoint: ClusterEndpoint
    ) {
        DispatchQueue(label: "keelson.listener").async {
            while true {
                guard let connection = listener.accept() else {
                    Standard.pause(.milliseconds(100))
                    continue
                }
                Standard.say("Handling connection for \(listener.port)")
                DispatchQueue(label: "keelson.tunnel").async {
                    do {
                        try PortTunnel(ClusterClient(endpoint) { _ in }, path).relay(
                            connection, to: remote)
                    } catch {
                        Standard.complain(CommandFailure.text(error, at: endpoint))
                    }
                }
            }
        }
    }
}

/// One forwarded connection: SPDY inside a WebSocket, as kubectl speaks it.
private final class PortTunnel {
    private static let errorStream: UInt32 = 1
    private static let dataStream: UInt32 = 3

    private let connection: UpgradedConnection
    private var socket: WebSocketClient = WebSocketClient(
        offering: ["SPDY/3.1+portforward.k8s.io"], entropy: SystemRandomNumberGenerator())
    private var decoder: SPDYDecoder = SPDYDecoder()

    init(_ client: ClusterClient, _ path: String) throws {
        let connection: UpgradedConnection = try client.upgrade(
            path, headers: socket.headers.map { HTTPHeader($0.name, $0.value) })
        self.connection = connection
        try socket.accept { connection.head[$0] }
    }

    /// Returns when the pod has closed its end, or the client has gone. A kubelet ends the data stream
    /// before it reports a failure, so the error stream is read to its end too.
    func relay(_ local: Descriptor, to port: Int) throws {
        var encoder: SPDYEncoder = SPDYEncoder()
        for (stream, type) in [(Self.errorStream, "error"), (Self.dataStream, "data")] {
            send(
                encoder.open(
                    stream,
                    headers: [("streamtype", type), ("port", "\(port)"), ("requestid", "0")]))
        }
        // Data before the reply would be dropped.
        var input: Int32?
        var open: Set<UInt32> = [Self.errorStream, Self.dataStream]
        while true {
            try connection.flush()
            guard let events = try receive() else { return }
            for event in events {
                switch event {
                case .reply(Self.dataStream): input = local.number
                case .data(Self.errorStream, let text, _) where !text.isEmpty:
                    throw CommandFailure(String(decoding: text, as: UTF8.self))
                case .data(Self.errorStream, _, true), .reset(Self.errorStream):
                    open.remove(Self.errorStream)
                case .data(Self.dataStream, let bytes, let ends):
                    guard LocalListener.send(bytes, to: local) else { return }
                    if ends { open.remove(Self.dataStream) }
                case .reset(Self.dataStream): open.remove(Self.dataStream)
                case .ping(let number): send(SPDYEncoder.ping(number))
                default: break
                }
            }
            if open.isEmpty { return }
            if !open.contains(Self.dataStream) { _ = shutdown(local.number, Int32(SHUT_WR)) }
            // TLS may hold more than the socket shows.
            guard events.isEmpty else { continue }
            let isFull: Bool = connection.hasUnsent
            if Descriptors.wait(
                connection.descriptor, isFull: isFull, input: isFull ? nil : input, signals: nil
            ).hasInput {
                let bytes: Bytes = Descriptors.read(local.number)
                if bytes.isEmpty { input = nil }
                send(SPDYEncoder.data(Self.dataStream, bytes, ends: bytes.isEmpty))
            }
        }
    }

    /// Empty if nothing has come; nil if nothing more will.
    private func receive() throws -> [SPDYEvent]? {
        var events: [SPDYEvent] = []
        while events.isEmpty, let bytes = try connection.receive() {
            var isClosed: Bool = bytes.isEmpty
            for event in try socket.take(bytes) {
                switch event {
                case .ping(let payload): connection.send(socket.frame(.pong, payload))
                case .pong: break
                case .close: isClosed = true
                case .data(let bytes, _, _): events += try decoder.take(bytes[...])
                }
            }
            if isClosed, events.isEmpty { return nil }
        }
        return events
    }

    private func send(_ frame: Bytes) { connection.send(socket.frame(.binary, frame)) }
}

internal import Glibc
internal import HostSystem
internal import Primitives
internal import Runtimes
internal import Wire

/// A gRPC server on a Unix socket.
final class PluginSocket: Sendable {
    private let channel: GRPCChannel
    private let directory: Descriptor

    /// A socket's address holds 107 bytes, so it is reached through a descriptor of a directory.
    /// - Parameter suffix: begins with a slash.
    init(_ suffix: String, below root: String) throws(HostFailure) {
        directory = try HostFiles.open(root, O_RDONLY | O_DIRECTORY)
        channel = GRPCChannel(.socket(path: "/proc/self/fd/\(directory.number)" + suffix))
    }

    deinit { channel.close() }

    func call<Request, Response>(
        _ service: String, _ method: String, _ request: ProtobufMessage<Request>, timeout: Duration
    ) async throws -> ProtobufMessage<Response> {
        let response: ProtobufReader
        do throws(GRPCStatus) {
            response = try await channel.call(
                "/\(service)/\(method)", timeout: timeout, request.encode)
        } catch {
            throw MountFailure(
                "\(method) failed: \(error.code): \(error.message)", code: error.code)
        }
        return try ProtobufMessage(decoding: response)
    }
}

/// A registered CSI driver: the client side of `csi.v1.Node`.
struct CSIPlugin: Sendable {
    let name: String
    /// What it calls the kubelet's directory.
    let root: String
    private(set) var nodeID: String = ""
    /// 0 for no limit.
    private(set) var volumesMax: Int64 = 0
    private(set) var topology: [String: String] = [:]
    private(set) var capabilities: Set<CSI.NodeCapability> = []
    private let socket: PluginSocket

    /// - Parameter endpoint: its socket, as the driver's manifest has it.
    init(name: String, endpoint: String, in directory: KubeletDirectory) async throws {
        self.name = name
        let path: String = String(endpoint.trimmingPrefix("unix://"))
        let own: String? = KubeletDirectory.suffix(of: path, below: directory.path)
        root = own == nil ? KubeletDirectory.standardPath : directory.path
        if let suffix = own ?? KubeletDirectory.suffix(of: path) {
            socket = try PluginSocket(suffix, below: directory.path)
        } else if BytePath(path).isAbsolute {
            socket = try PluginSocket(path, below: "/")
        } else {
            throw MountFailure("the endpoint \(endpoint) is not the absolute path of a socket")
        }
        let info: ProtobufMessage<CSI.NodeGetInfoResponse> = try await call(
            CSI.NodeGetInfoRequest.self, timeout: .seconds(30))
        guard !info.nodeID.isEmpty else { throw MountFailure("NodeGetInfo returned no node_id") }
        (nodeID, volumesMax) = (info.nodeID, info.maxVolumesPerNode)
        topology = info.accessibleTopology.segments
        capabilities = Set(
            try await call(CSI.NodeGetCapabilitiesRequest.self, timeout: .seconds(30)).capabilities
                .map { $0.rpc.type })
    }

    var stages: Bool { capabilities.contains(.stageUnstageVolume) }

    /// - Parameter timeout: the kubelet's by default.
    @discardableResult
    func call<Request: ProtobufRequest>(
        _ type: Request.Type, timeout: Duration = .seconds(120),
        _ build: (inout ProtobufMessage<Request>) -> Void = { _ in }
    ) async throws -> ProtobufMessage<Request.Response> {
        try await socket.call(
            "csi.v1.Node", String("\(type)".dropLast("Request".count)), ProtobufMessage(build),
            timeout: timeout)
    }
}

internal import Wire

/// A registered plugin: the client side of `v1beta1.DevicePlugin`.
package final class DevicePlugin: Sendable {
    package struct Options: Sendable {
        package var needsPreStart: Bool
        package var hasPreferences: Bool
    }

    package struct Failure: Error, CustomStringConvertible {
        package var description: String
    }

    private typealias API = DevicePluginAPI

    private static let timeout: Duration = .seconds(30)

    package let resource: String
    private let channel: GRPCChannel

    init(resource: String, socket: String) {
        self.resource = resource
        channel = GRPCChannel(.socket(path: socket))
    }

    package func close() { channel.close() }

    package func options() async throws -> Options {
        let response: ProtobufMessage<API.DevicePluginOptions> = try await call(
            "GetDevicePluginOptions", ProtobufMessage<API.Empty>())
        return Options(
            needsPreStart: response.preStartRequired,
            hasPreferences: response.getPreferredAllocationAvailable)
    }

    /// Reports each list of devices, with their health by ID, until the plugin ends the stream.
    package func watch(_ report: @escaping @Sendable ([String: Bool]) async -> Void) async throws {
        let (lists, sink) = AsyncStream<ProtobufReader>.makeStream(
            bufferingPolicy: .bufferingNewest(1))
        try await withThrowingDiscardingTaskGroup { group in
            group.addTask {
                defer { sink.finish() }
                let _: ProtobufMessage<API.Empty> = try await self.call(
                    "ListAndWatch", ProtobufMessage<API.Empty>(), stream: sink)
            }
            for await list in lists {
                let devices: [ProtobufMessage<API.Device>] = try ProtobufMessage<
                    API.ListAndWatchResponse
                >(decoding: list).devices
                await report(
                    Dictionary(devices.map { ($0.id, $0.health == "Healthy") }) { $0 && $1 })
            }
        }
    }

    package func preferred(_ count: Int, of available: [String], including required: [String])
        async throws -> [String]
    {
        var container: ProtobufMessage<API.ContainerPreferredAllocationRequest> = ProtobufMessage()
        container.availableDeviceIDs = available
        container.mustIncludeDeviceIDs = required
        container.allocationSize = Int64(count)
        let response: ProtobufMessage<API.PreferredAllocationResponse> = try await call(
            "GetPreferredAllocation",
            ProtobufMessage<API.PreferredAllocationRequest> { $0.containerRequests = [container] })
        return response.containerResponses.last?.deviceIDs ?? []
    }

    /// - Returns: the `ContainerAllocateResponse`, for `DeviceGrant`.
    package func allocate(_ devices: [String]) async throws -> [UInt8] {
        var request: ProtobufMessage<API.AllocateRequest> = ProtobufMessage()
        request.containerRequests = [ProtobufMessage { $0.devicesIDs = devices }]
        let response: ProtobufMessage<API.AllocateResponse> = try await call("Allocate", request)
        guard let container = response.containerResponses.last else {
            throw Failure(description: "Allocate returned no container response")
        }
        return container.run
    }

    package func preStart(_ devices: [String]) async throws {
        let _: ProtobufMessage<API.Empty> = try await call(
            "PreStartContainer",
            ProtobufMessage<API.PreStartContainerRequest> { $0.devicesIDs = devices })
    }

    private func call<Request, Response>(
        _ method: String, _ request: ProtobufMessage<Request>,
        stream: AsyncStream<ProtobufReader>.Continuation? = nil
    ) async throws -> ProtobufMessage<Response> {
        let response: ProtobufReader
        do throws(GRPCStatus) {
            response = try await channel.call(
                "/v1beta1.DevicePlugin/" + method, timeout: stream == nil ? Self.timeout : nil,
                stream: stream, request.encode)
        } catch {
            throw Failure(description: "\(method) failed: \(error.message)")
        }
        return try ProtobufMessage(decoding: response)
    }
}

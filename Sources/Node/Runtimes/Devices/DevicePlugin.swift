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

    private static let timeout: Duration = .seconds(30)

    package let resource: String
    private let channel: GRPCChannel

    init(resource: String, socket: String) {
        self.resource = resource
        channel = GRPCChannel(.socket(path: socket))
    }

    package func close() { channel.close() }

    package func options() async throws -> Options {
        let response: ProtobufFields = try await call("GetDevicePluginOptions") { _ in }
        return Options(
            needsPreStart: response.number(1) != 0, hasPreferences: response.number(2) != 0)
    }

    /// Reports each list of devices, with their health by ID, until the plugin ends the stream.
    package func watch(_ report: @escaping @Sendable ([String: Bool]) async -> Void) async throws {
        let (lists, sink) = AsyncStream<ProtobufReader>.makeStream(
            bufferingPolicy: .bufferingNewest(1))
        try await withThrowingDiscardingTaskGroup { group in
            group.addTask {
                defer { sink.finish() }
                _ = try await self.call("ListAndWatch", stream: sink) { _ in }
            }
            for await list in lists {
                let devices: [ProtobufFields] = try ProtobufFields(list).messages(1)
                await report(
                    Dictionary(devices.map { ($0.text(1), $0.text(2) == "Healthy") }) { $0 && $1 })
            }
        }
    }

    package func preferred(_ count: Int, of available: [String], including required: [String])
        async throws -> [String]
    {
        let response: ProtobufFields = try await call("GetPreferredAllocation") { request in
            request.message(1) {
                $0.write(1, available)
                $0.write(2, required)
                $0.write(3, Int64(count))
            }
        }
        return response.message(1).texts(1)
    }

    /// - Returns: the `ContainerAllocateResponse`, for `DeviceGrant`.
    package func allocate(_ devices: [String]) async throws -> [UInt8] {
        let response: ProtobufFields = try await call("Allocate") { request in
            request.message(1) { $0.write(1, devices) }
        }
        guard response.has(1) else {
            throw Failure(description: "Allocate returned no container response")
        }
        return response.bytes(1)
    }

    package func preStart(_ devices: [String]) async throws {
        _ = try await call("PreStartContainer") { $0.write(1, devices) }
    }

    private func call(
        _ method: String, stream: AsyncStream<ProtobufReader>.Continuation? = nil,
        _ request: (inout ProtobufWriter) -> Void
    ) async throws -> ProtobufFields {
        let response: ProtobufReader
        do throws(GRPCStatus) {
            response = try await channel.call(
                "/v1beta1.DevicePlugin/" + method, timeout: stream == nil ? Self.timeout : nil,
                stream: stream, request)
        } catch {
            throw Failure(description: "\(method) failed: \(error.message)")
        }
        return try ProtobufFields(response)
    }
}

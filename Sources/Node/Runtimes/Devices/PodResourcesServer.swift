internal import HostSystem
internal import NIOCore
internal import NIOPosix
package import Objects
package import PodModel
internal import Transport
internal import Wire

/// Serves `PodResourcesLister`, from which exporters of GPU metrics learn which container has which device.
package enum PodResourcesServer {
    package typealias State = (pods: [Pod], devices: DeviceAllocations)
    private typealias API = PodResourcesAPI

    /// Serves on `kubelet.sock` until the task is cancelled.
    package static func run(in directory: String, state: @Sendable () async -> State) async throws {
        try HostFiles.makeFolder(directory, mode: 0o750)
        let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
        let (calls, sink) = AsyncStream<EventLoopPromise<State>>.makeStream(
            bufferingPolicy: .bufferingOldest(64))
        let listener: NIOLoopBound<Listener> = try await loop.submit {
            let router: GRPCRouter = makeRouter { call, respond in
                let promise: EventLoopPromise<State> = loop.makePromise()
                promise.futureResult.assumeIsolated().whenComplete { result in
                    guard case .success(let state) = result else {
                        return call.finish(GRPCStatus(.unavailable, "too many calls are waiting"))
                    }
                    respond(state)
                }
                guard case .enqueued = sink.yield(promise) else {
                    return promise.fail(CancellationError())
                }
            }
            return NIOLoopBound(
                try Listener(loop: loop, router: router, turn: LoopTurn(loop: loop), tls: nil),
                eventLoop: loop)
        }.get()
        defer { loop.execute { _ = listener.value.close(graceSeconds: 0) } }
        try await loop.flatSubmit { listener.value.bind(unixPath: directory + "/kubelet.sock") }
            .get()
        for await call in calls { call.succeed(await state()) }
    }

    private static func makeRouter(
        withState: @escaping (GRPCCall, @escaping (State) -> Void) -> Void
    ) -> GRPCRouter {
        let router = GRPCRouter(http: DeviceRegistry.NoPages(), messageBytesMax: 64 << 10)
        func register<Schema>(
            _ method: String, version: String = "v1",
            _ respond:
                @escaping (ProtobufMessage<API.GetPodResourcesRequest>, State) -> ProtobufMessage<
                    Schema
                >?
        ) {
            router.register(
                version + ".PodResourcesLister", method,
                .unary { call, message in
                    // The other requests have no fields.
                    guard
                        let request = try? ProtobufMessage<API.GetPodResourcesRequest>(
                            decoding: message)
                    else {
                        return call.finish(GRPCStatus(.invalidArgument, "invalid request"))
                    }
                    withState(call) { state in
                        guard let response = respond(request, state) else {
                            return call.finish(
                                GRPCStatus(
                                    .unknown,
                                    "pod \(request.podName) in namespace \(request.podNamespace) not found"
                                ))
                        }
                        var writer: ProtobufWriter = GRPCCall.messageWriter()
                        response.encode(to: &writer)
                        call.answer(writer)
                    }
                })
        }
        for version in ["v1", "v1alpha1"] {
            register("List", version: version) { _, state in
                ProtobufMessage<API.ListPodResourcesResponse> {
                    $0.podResources = state.pods.map { resources(of: $0, state.devices) }
                }
            }
        }
        register("Get") { request, state in
            state.pods.first { $0.name == request.podName && $0.namespace == request.podNamespace }
                .map { pod in
                    ProtobufMessage<API.GetPodResourcesResponse> {
                        $0.podResources = resources(of: pod, state.devices)
                    }
                }
        }
        register("GetAllocatableResources") { _, state in
            var response = ProtobufMessage<API.AllocatableResourcesResponse>()
            response.devices = state.devices.health.sorted { $0.key < $1.key }.flatMap {
                devices($0.value.filter(\.value).keys.sorted(), of: $0.key)
            }
            return response
        }
        return router
    }

    private static func resources(of pod: Pod, _ allocations: DeviceAllocations) -> ProtobufMessage<
        API.PodResources
    > {
        let claims: [DeviceAllocations.Claim] = allocations.claims.filter { $0.pod == pod.uid }
        var message = ProtobufMessage<API.PodResources>()
        message.name = pod.name
        message.namespace = pod.namespace
        message.containers = (pod.spec.initContainers.filter(\.isSidecar) + pod.spec.containers).map
        { container in
            var entry = ProtobufMessage<API.ContainerResources>()
            entry.name = container.name
            entry.devices = claims.filter { $0.container == container.name }.flatMap {
                devices($0.devices, of: $0.resource)
            }
            return entry
        }
        return message
    }

    /// One entry for each device, as the kubelet gives.
    private static func devices(_ ids: [String], of resource: String) -> [ProtobufMessage<
        API.ContainerDevices
    >] {
        ids.map { id in
            ProtobufMessage {
                $0.resourceName = resource
                $0.deviceIDs = [id]
            }
        }
    }
}

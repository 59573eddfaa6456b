import APIClient
import Joining
import Logging
internal import Messages
import NetworkAgent
import NodeAgent
import NodeCache
import Planning
import Reconciliation
import ResourceModel

/// An agent without a machine. It has the agent's own transport, cache, heartbeat and watcher of
/// NetworkPolicies, and reports each of its pods as running.
struct SimulatedNode: Sendable {
    /// What an agent's Service proxy, gateway and volumes read.
    private static let collections: [String] = [
        "/api/v1/nodes", "/api/v1/services", "/api/v1/persistentvolumes",
        "/apis/discovery.k8s.io/v1/endpointslices", "/apis/networking.k8s.io/v1/ingresses",
        "/apis/networking.k8s.io/v1/ingressclasses",
    ]

    let number: Int
    let name: String
    let transport: FailoverTransport
    /// Kubernetes takes neither check-ins nor usage reports.
    let isOnKeelson: Bool
    let cache: NodeCache
    let clockwork: Clockwork
    let log: Logger

    private var client: ObjectClient { ObjectClient(cache, manager: "kubelet") }
    private var address: String { "10.0.\(number >> 8).\(number & 255)" }

    func register(_ known: JSON?) async throws(APIFailure) -> JSON {
        var place: ObjectClient.Address = ObjectClient.Address(.node, name: name)
        var node: JSON
        do throws(APIFailure) {
            if let known { node = known } else { node = try await client.get(place) }
        } catch  where error.reason == .notFound {
            node = try await client.create(
                Node.named(name) { $0.metadata.labels = ["kubernetes.io/hostname": name] },
                at: ObjectClient.Address(.node))
        }
        var ready = Node(node)
        guard !ready.isReady else { return node }
        let room: JSON = ["cpu": "8", "memory": "32Gi", "pods": "110"]
        ready.status = NodeStatus.with {
            $0.capacity = ResourceAmounts(room)
            $0.allocatable = ResourceAmounts(room)
            $0.conditions = [
                .with {
                    $0.type = "Ready"
                    $0.status = "True"
                }
            ]
            $0.addresses = [
                .with {
                    $0.type = "InternalIP"
                    $0.address = address
                }
            ]
        }
        place.subresource = "status"
        return try await client.update(ready.json, at: place)
    }

    /// Heartbeats with usage reports, and check-ins, at an agent's rates.
    func beat(afterMilliseconds delay: Int64) async {
        var lease: NodeLease = NodeLease(node: name, client: client, clockwork: clockwork)
        let amounts: JSON = ["cpu": "5m", "memory": "1024Ki"]
        var usage: JSON = ["window": "15s", "usage": amounts, "pods": .emptyObject]
        for pod in 0..<30 {
            usage["pods"]["00000000-0000-0000-0000-0000000000\(pod + 10)"] = [
                ["name": "c", "usage": amounts]
            ]
        }
        let way: JSON = KeelsonV1.CheckIn(
            address: address + ":10250", authority: transport.authority, token: name,
            credentials: .init(authorities: JoinToken.hash(transport.authority))
        ).json
        await clockwork.pause(milliseconds: delay)
        for round in number... where !Task.isCancelled {
            do throws(APIFailure) {
                try await lease.renew(
                    usage: isOnKeelson && round % 3 != 0 ? usage : nil, register: register)
                if isOnKeelson { _ = try await transport.post("/keelson/v1/node", way) }
            } catch {
                log.warning("a heartbeat failed", metadata: ["reason": "\(error.message)"])
            }
            await clockwork.pause(milliseconds: NodeLease.periodMilliseconds)
        }
    }

    /// Returns once the cache has listed all collections.
    func list() async throws(APIFailure) {
        for path in Self.collections { _ = try await cache.send(APIRequest("GET", path)) }
    }

    /// - Parameter started: is called for each pod that it has reported.
    func watch(started: @escaping @Sendable () -> Void) async {
        let (pods, pod) = AsyncStream<Resource>.makeStream()
        await withDiscardingTaskGroup { group in
            for path in Self.collections {
                group.addTask {
                    // The cache has logged the failure.
                    repeat {
                        try? await follow(path)
                    } while (try? await Task.sleep(for: .seconds(1))) != nil
                }
            }
            group.addTask {
                await Informer(
                    client, .coreNamespace, fieldSelector: "metadata.name=kube-system",
                    clockwork: clockwork, log: log
                ).run { _ in }
            }
            group.addTask {
                await NetworkPolicyWatcher(client, node: name, clockwork: clockwork, log: log).run()
            }
            group.addTask {
                await Informer(
                    client, .pod, fieldSelector: "spec.nodeName=\(name)", clockwork: clockwork,
                    log: log
                ).run { news in
                    switch news {
                    case .list(let all, _): for one in all { pod.yield(Resource(one)) }
                    case .event(.added(let new)): pod.yield(Resource(new))
                    case .event: break
                    }
                }
            }
            var known: Set<String> = []
            for await pod in pods where known.insert(pod.uid).inserted {
                await report(pod, at: "11.\(number >> 8).\(number & 255).\(known.count)")
                started()
            }
        }
    }

    /// Holds a watch open as an agent's readers do, or the cache would forget the collection. It parses no object.
    private func follow(_ path: String) async throws(APIFailure) {
        let empty: JSON = try await client.call(
            APIRequest("GET", path + "?fieldSelector=metadata.namespace%3D-"))
        let version: String = Resource(empty).resourceVersion
        let events: any APIAnswer = try await cache.send(
            APIRequest("GET", path + "?watch=true&resourceVersion=" + version))
        while try await events.next() != nil {}
    }

    private func report(_ pod: Resource, at address: String) async {
        let status = PodStatus.with {
            $0.phase = .running
            $0.podIP = address
            $0.podIPs = [.with { $0.ip = address }]
            $0.conditions = [
                .with {
                    $0.type = "Ready"
                    $0.status = "True"
                }
            ]
        }
        let place: ObjectClient.Address = ObjectClient.Address(
            .pod, namespace: pod.namespace, name: pod.name, subresource: "status")
        while !Task.isCancelled {
            do throws(APIFailure) {
                _ = try await client.patch(place, Pod.patch { $0.status = status })
                return
            } catch {
                log.warning("a status failed", metadata: ["reason": "\(error.message)"])
                await clockwork.pause(milliseconds: 1_000)
            }
        }
    }
}

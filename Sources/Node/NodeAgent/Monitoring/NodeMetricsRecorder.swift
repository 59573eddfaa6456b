internal import APIClient
internal import NodeMetrics
internal import Objects
internal import PodModel
internal import ResourceModel
internal import Synchronization

/// The counters that all parts of a node agent share.
final class NodeMetricsRecorder: Sendable {
    private let state: Mutex<NodeCounters> = Mutex(NodeCounters())

    var counters: NodeCounters { state.withLock { $0 } }

    func note(_ change: (inout NodeCounters) -> Void) { state.withLock { change(&$0) } }
}

/// Counts a node agent's requests.
struct MeteredTransport: APITransport {
    let base: any APITransport
    let meter: NodeMetricsRecorder

    func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        let began: ContinuousClock.Instant = .now
        var code: String = "<error>"
        defer {
            meter.note {
                $0.add(.requests, ["code": code, "method": request.method])
                $0.observe(.request, ["verb": request.method], began.duration(to: .now))
            }
        }
        let answer: any APIAnswer = try await base.send(request)
        code = "\(answer.status)"
        return answer
    }
}

extension PodWorker {
    /// Counts an effect, before `life` hears of its outcome.
    func measure(_ effect: PodEffect, _ outcome: PodEvent, since began: Duration) {
        let hasFailed: Bool = if case .failed = outcome { true } else { false }
        let time: Duration = node.now - began
        func volumes(_ name: String) {
            node.settings.meter.note { $0.storageOperation(name, hasFailed: hasFailed, time) }
        }
        func runtime(_ name: String) { measure(name, hasFailed: hasFailed, since: began) }
        switch effect {
        case .observe: runtime("list_containers")
        case .createSandbox: runtime("run_podsandbox")
        case .createContainer: runtime("create_container")
        case .startContainer: runtime("start_container")
        case .removeContainer: runtime("remove_container")
        case .stopSandbox: runtime("stop_podsandbox")
        case .removeSandbox, .cleanUp: runtime("remove_podsandbox")
        case .driveVolumes, .refreshVolumes: volumes("volume_mount")
        case .releaseVolumes: volumes("volume_unmount")
        case .updateStatus(let pod):
            // Not by `life.pod`, to which the watch may have brought this write already.
            guard !hasFailed, awaitsStart, Pod(pod).phase == .running else { break }
            awaitsStart = false
            let wait: Duration = node.now - firstSeen
            node.settings.meter.note { $0.observe(.podStart, [:], wait) }
        default: break
        }
    }

    func measure(_ operation: String, hasFailed: Bool, since began: Duration) {
        let time: Duration = node.now - began
        node.settings.meter.note { $0.runtimeOperation(operation, hasFailed: hasFailed, time) }
    }

    func measureRound(since began: Duration) {
        let time: Duration = node.now - began
        node.settings.meter.note { $0.observe(.podWorker, ["operation_type": "sync"], time) }
    }

    func measure(_ key: ProbeKey, isGood: Bool?, _ time: Duration) {
        node.settings.meter.note {
            $0.probe(
                key.purpose.rawValue, of: key.name, in: (address.namespace, address.name, uid),
                result: isGood.map { $0 ? "successful" : "failed" } ?? "unknown", time)
        }
    }
}

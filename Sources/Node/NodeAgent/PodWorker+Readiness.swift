internal import PodModel
internal import Reconciliation
internal import ResourceModel
internal import Runtimes

/// When a server counts as ready for the first time.
extension PodWorker {
    /// A good answer to a readiness probe, or a bad one if another program has given it.
    func authentic(_ answer: ProbeAnswer, to action: ProbeAction) async -> ProbeAnswer {
        guard answer.isGood, !hasEngine, pod.value(at: "spec.hostNetwork") != true,
            let (host, port) = action.place, host == podAddress, let sandboxID,
            let records = try? await runtime.containers(in: sandboxID)
        else { return answer }
        let processes: [Int32] = records.compactMap { record in
            if case .running(let process, _) = record.state { process } else { nil }
        }
        let isForeign: Bool? = try? await offPool {
            WildcardListener.isForeign(address: host, port: port, containers: processes)
        }
        guard isForeign == true else { return answer }
        var refusal: ProbeAnswer = answer
        refusal.isGood = false
        refusal.message =
            "port \(port) was answered by another program, which listens on all addresses; on the "
            + "process runtime a server must listen on its pod's address (status.podIP)"
        return refusal
    }

    /// Requests may be waiting for a model server that starts, so it is probed between the periods
    /// too. The pauses grow with the time since `start`, and failures are not counted.
    /// - Returns: the first good answer before `deadline`.
    func probeEarly(
        _ action: ProbeAction, by runner: ProbeRunner, timeout: Duration, since start: Duration,
        until deadline: Duration
    ) async -> ProbeAnswer? {
        guard action.place != nil, !modelFolders.isEmpty else { return nil }
        while !Task.isCancelled {
            let pause: Duration = max(.milliseconds(20), (now - start) / 50)
            guard now + pause < deadline else { break }
            await clockwork.pause(milliseconds: pause.milliseconds)
            let answer: ProbeAnswer = await runner.run(action, timeout: timeout)
            guard answer.isGood else { continue }
            return await authentic(answer, to: action).isGood ? answer : nil
        }
        return nil
    }
}

extension ProbeAction {
    fileprivate var place: (host: String, port: Int)? {
        switch self {
        case .http(let probe): (probe.host, probe.port)
        case .tcp(let host, let port), .grpc(let host, let port, _): (host, port)
        case .exec, .pause: nil
        }
    }
}

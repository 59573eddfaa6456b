internal import ModelKinds
internal import Planning
import ResourceModel

/// Why a revision does not serve, as its copies tell it.
extension ModelRollout {
    /// What keeps a copy from serving.
    struct Trouble {
        /// A reason of `lastFailureInfo`.
        var reason = "ModelLoadFailed"
        var message: String
        var exitCode: Int64?
        var pod: String?
    }

    /// Says at once what is wrong with a revision that is not ready yet; it is tried on.
    mutating func noteTrouble(of revision: String) {
        for pod in pods(of: revision) where pod.isActive && !pod.isReady {
            guard var trouble = Self.trouble(of: pod) else { continue }
            trouble.pod = pod.name
            // The Python server's refusal is a whole message.
            if trouble.exitCode == Int64(PythonServer.refusedCode), environment(of: revision) != nil,
                let start = trouble.message.firstRange(of: "): ")
            {
                trouble.message.removeSubrange(..<start.upperBound)
            }
            return note(trouble, of: revision)
        }
        if let problem = environment(of: revision)?.reportProblem {
            return note(Trouble(message: problem), of: revision)
        }
        let refusal: JSON? = revisions[revision].flatMap { Conditions($0.resource)["ReplicaFailure"] }
        if refusal["status"] == "True", let message = refusal["message"].stringValue {
            return note(Trouble(reason: "Unschedulable", message: message), of: revision)
        }
        // What kept it from being ready in time is still what is known of it.
        if !isBlocked { failure = nil }
    }

    /// Says why a revision is waited for no longer.
    mutating func noteOverdue(_ revision: String) {
        isBlocked = true
        guard failure == nil else { return }
        var message = "not ready within \(deployment.progressDeadlineSeconds) seconds"
        if let progress = download(of: revision) { message += ", still fetching \(progress)" }
        note(Trouble(message: message), of: revision)
    }

    /// How far a node is with the revision's model; nil if none is downloading it.
    func download(of revision: String) -> String? {
        for pod in pods(of: revision) where pod.isActive {
            if case .fetching(let progress) = ModelReport(of: pod.json) { return progress }
        }
        return nil
    }

    /// For each replica of a revision, a container that has exited since `start`, if there is one.
    func crashes(of revision: String, since start: WallTime) -> [Trouble?] {
        pods(of: revision).filter { !$0.isTerminating }.map { Self.crash(of: $0, since: start) }
    }

    /// A container that its node has lost, as in a restore, says nothing about its model.
    private static func isLost(_ ended: JSON) -> Bool { ended["reason"] == "ContainerStatusUnknown" }

    private static func crash(of pod: Pod, since start: WallTime) -> Trouble? {
        for status in pod.json.value(at: "status.containerStatuses").arrayValue ?? [] {
            let last: JSON? = status["lastState"]["terminated"]
            // Times are whole seconds, and the first restart is immediate.
            let isRecent: Bool =
                status["state"]["running"] == nil || WallTime(last["finishedAt"]) ?? start >= start
            guard let ended = status["state"]["terminated"] ?? (isRecent ? last : nil), !isLost(ended) else {
                continue
            }
            var trouble: Trouble = Self.trouble(of: status["name"].stringValue ?? "", ended)
            (trouble.reason, trouble.pod) = ("RuntimeUnhealthy", pod.name)
            trouble.message = "crashed after it was ready: " + trouble.message
            return trouble
        }
        return nil
    }

    /// What is known already keeps its time and place.
    mutating func note(_ trouble: Trouble, of revision: String) {
        let isKnown =
            failure["message"].stringValue == trouble.message
            && failure["modelRevisionName"].stringValue == revision
        guard !isKnown else { return }
        var info: JSON = [
            "reason": .string(trouble.reason), "message": .string(trouble.message),
            "modelRevisionName": .string(revision), "time": now.json,
        ]
        info["location"] = trouble.pod.map(JSON.string)
        info["exitCode"] = trouble.exitCode.map(JSON.integer)
        failure = info
        tell(.warning, trouble.reason, "Revision \(revision): \(trouble.message)")
    }

    private static func trouble(of pod: Pod) -> Trouble? {
        let scheduled: JSON? = Conditions(pod)["PodScheduled"]
        if scheduled["status"] == "False", let message = scheduled["message"].stringValue {
            return Trouble(reason: "Unschedulable", message: message)
        }
        if case .failed(let message) = ModelReport(of: pod.json) {
            return Trouble(message: message)
        }
        for status in pod.json.value(at: "status.containerStatuses").arrayValue ?? [] {
            let name = status["name"].stringValue ?? ""
            if let ended = status["state"]["terminated"] ?? status["lastState"]["terminated"], !isLost(ended) {
                return trouble(of: name, ended)
            }
            let waiting = status["state"]["waiting"]
            guard let message = waiting["message"].stringValue,
                let reason = waiting["reason"].stringValue, reason != "FetchingModel"
            else { continue }
            return Trouble(
                reason: "RuntimeUnhealthy", message: "container \(name): \(reason): \(message)")
        }
        return nil
    }

    private static func trouble(of container: String, _ ended: JSON) -> Trouble {
        let reason = ended["reason"].stringValue ?? ""
        let code = ended["exitCode"].integerValue
        var message = "container \(container) ended with exit code \(code ?? 0) (\(reason))"
        if let detail = ended["message"].stringValue { message += ": \(detail)" }
        let isRuntimes = reason == "StartError"
        return Trouble(
            reason: isRuntimes ? "RuntimeUnhealthy" : "ModelLoadFailed", message: message,
            exitCode: code)
    }

    /// The copies of a revision, by name.
    func pods(of revision: String) -> [Pod] {
        let selector = LabelSelector([
            .init(ModelRevision.deploymentLabel, .equals, [deployment.name]),
            .init(ModelRevision.revisionLabel, .equals, [revision]),
        ])
        return observed[.pod].matching(selector, in: deployment.namespace).map { Pod($0) }
            .sorted { $0.name < $1.name }
    }
}

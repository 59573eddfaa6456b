internal import Objects
internal import ResourceModel

/// Containers that cannot start, keep exiting, or fail a probe.
extension Analyzer {
    func containerFinding(_ status: ContainerStatus, of pod: Pod, _ workload: Workload) -> Finding?
    {
        if let waiting = status.state.waiting { return refusal(waiting, status, of: pod, workload) }
        if let end = status.state.terminated {
            let mustRun: Bool =
                pod.spec.restartPolicy == "Always"
                && pod.spec.longRunningContainers.contains { $0.name == status.name }
            let isLooping: Bool = status.restartCount > 0 && (end.exitCode != 0 || mustRun)
            return isLooping || end.reason == "OOMKilled"
                ? termination(end, status, of: pod, workload) : nil
        }
        guard let running = status.state.running else { return nil }
        if let end = status.lastState.terminated, !end.reason.contains("Unknown") {
            // It counts as recovered once it has outlived its previous run.
            let lifetime: Int = max(0, age(end.startedAt) - age(end.finishedAt))
            let isLooping: Bool =
                end.reason == "OOMKilled"
                ? lifetime < 600 : status.restartCount > 1 && lifetime < 120
            if isLooping, age(running.startedAt) < lifetime + 3 {
                return termination(end, status, of: pod, workload)
            }
        }
        // The node restarts a container whose startup probe runs out of time.
        guard !status.ready, status.started != false else { return nil }
        return unready(status, since: running.startedAt, of: pod, workload)
    }

    private func refusal(
        _ waiting: CoreV1.ContainerStateWaiting, _ status: ContainerStatus, of pod: Pod,
        _ workload: Workload
    ) -> Finding? {
        let reason: String = waiting.reason
        if ["", "ContainerCreating", "PodInitializing"].contains(reason)
            || reason.hasPrefix("Fetching")
        {
            return pod.phase == .pending ? nil : unstarted(pod, of: workload)
        }
        if ["CrashLoopBackOff", "RunContainerError"].contains(reason),
            let end = status.lastState.terminated
        {
            return termination(end, status, of: pod, workload)
        }
        guard reason.contains("Image") else {
            // A node reports these two between the back-offs of one and the same failure.
            let isStartError: Bool = ["CreateContainerError", "RunContainerError"].contains(reason)
            let subject: String = Self.subject(status, of: pod) + " cannot start"
            var finding = Finding(
                workload.id,
                Finding.ReportedReason(
                    rawValue: isStartError ? Finding.Reason.startError.rawValue : reason),
                isStartError ? subject : "\(subject): \(reason)"
            ).quoting(waiting.message, of: pod)
            finding.suspects = [Suspect(workload.id, ["template"])]
            finding.explainedBy = pod.spec.references(in: pod.namespace).map(\.object)
            return finding
        }
        // The message of a back-off may not repeat the registry's response.
        let event: CoreV1.Event? =
            reason == "ImagePullBackOff"
            ? lastEvent(of: pod) { $0.message.hasPrefix("Failed to pull") } : nil
        let image: String = pod.spec.container(status.name).image
        var finding = Finding(
            workload.id, .imagePull,
            "cannot pull image `\(image)` (\(reason))".detailed(event?.message ?? waiting.message))
        finding.suspects = [Suspect(workload.id, ["image"])]
        for secret in pod.spec.imagePullSecrets.map({ workload.id.sibling("Secret", $0.name) }) {
            if isMissing(secret) {
                finding.evidence.append("its image pull Secret `\(secret.name)` does not exist")
            }
            finding.suspects.append(Suspect(secret, ["data"]))
        }
        return finding
    }

    private static func subject(_ status: ContainerStatus, of pod: Pod) -> String {
        let isInit: Bool = pod.spec.initContainers.contains { $0.name == status.name }
        return (isInit ? "init container " : "container ") + status.name
    }

    func termination(
        _ end: CoreV1.ContainerStateTerminated, _ status: ContainerStatus, of pod: Pod,
        _ workload: Workload
    ) -> Finding {
        let container: Container = pod.spec.container(status.name)
        let subject: String = Self.subject(status, of: pod)
        if end.reason == "OOMKilled" {
            let limit: String =
                container.resources.limits["memory"].map { "at its memory limit of \($0)" }
                ?? "and has no memory limit of its own"
            return withLogs(
                Finding(workload.id, .oomKilled, "\(subject) was OOMKilled \(limit)"), status,
                of: pod)
        }
        if ["StartError", "ContainerCannotRun"].contains(end.reason) {
            var finding = Finding(
                workload.id, .startError, "\(subject) cannot start"
            ).quoting(end.message, of: pod)
            finding.suspects = [Suspect(workload.id, ["template"])]
            return finding
        }
        // A probe also fails while a container crashes by itself, but then the node does not kill it.
        let kill: CoreV1.Event? = lastEvent(of: pod) {
            $0.reason == "Killing" && $0.message.hasPrefix("Container \(status.name) failed")
        }
        var finding: Finding
        if let kill,
            age(kill.lastSeen) <= age(end.startedAt) || [0, 137, 143].contains(end.exitCode)
        {
            let isStartup: Bool = kill.message.contains("startup")
            let probe: CoreV1.Probe? = isStartup ? container.startupProbe : container.livenessProbe
            finding = probeFailure(
                isStartup ? .startupProbe : .livenessProbe, probe, status, of: pod, workload)
        } else if let hook = lastEvent(of: pod, where: { $0.reason == "FailedPostStartHook" }) {
            finding = Finding(
                workload.id, .postStartHookError,
                "the postStart hook of \(subject) fails"
            ).quoting(hook.message, of: pod)
        } else if pod.isFinished {
            finding = Finding(workload.id, .failed, "\(subject) exited with code \(end.exitCode)")
            // An interactive pod ends with the code of its user's last command.
            finding.isHarmlessAlone = workload.id.kind == "Pod" && container.stdin
        } else {
            finding = Finding(
                workload.id, .crashLoop, "\(subject) keeps exiting with code \(end.exitCode)")
            if end.exitCode == 0 {
                finding.evidence.append(
                    "its command finishes, but the pod is meant to keep running")
                // Some workers exit after a batch, in order to be restarted.
                finding.isHarmlessAlone = age(end.startedAt) - age(end.finishedAt) >= 5
            }
        }
        finding = withLogs(finding, status, of: pod)
        finding.logSource?.terminationMessage = end.message
        return finding
    }

    private func unready(
        _ status: ContainerStatus, since start: WallTime?, of pod: Pod, _ workload: Workload
    ) -> Finding? {
        let container: Container = pod.spec.container(status.name)
        guard let probe = container.readinessProbe,
            !snapshot.reported.contains(where: { $0.startingWorkload == workload.id })
        else { return nil }
        let probed: Int = age(start) - probe.initialDelaySeconds.count
        var finding: Finding = probeFailure(.readinessProbe, probe, status, of: pod, workload)
        // Waiting does not help a wrong path or port, and a pod that was ready is no longer starting.
        let wasReady: Bool =
            pod.condition("Ready", is: "False")?.lastTransitionTime.map { age($0) + 1 < probed }
            == true
        let isMisdirected: Bool =
            finding.message.contains("statuscode: 4") || !finding.evidence.isEmpty
        let attempts: Int = max(5, probe.failureThreshold * probe.periodSeconds.count)
        guard wasReady || probed > (isMisdirected ? attempts : max(attempts, Grace.readiness))
        else { return nil }
        finding.mayBeStarting =
            !wasReady && !isMisdirected
            && (workload.isServing() || age(workload.object.creation) < Self.startSeconds)
        // A standby declines on purpose, beside a ready pod of the same template.
        let version: String = "controller-revision-hash"
        finding.isNote =
            !wasReady && workload.id.kind == "StatefulSet"
            && !finding.message.contains(#/refused|timeout|timed out|deadline|statuscode: 500/#)
            && workload.activePods.contains {
                $0.isReady && $0.controller == pod.controller
                    && $0.labels[version] == pod.labels[version]
            }
        return withLogs(finding, status, of: pod)
    }

    private func probeFailure(
        _ reason: Finding.Reason, _ probe: CoreV1.Probe?, _ status: ContainerStatus, of pod: Pod,
        _ workload: Workload
    ) -> Finding {
        let purpose = String(reason.rawValue.dropLast("Probe".count))
        let port: JSON? = probe?.httpGet?.port ?? probe?.tcpSocket?.port
        let request: String = probe?.httpGet.map { "GET \($0.path) on " } ?? ""
        let target: String =
            port.map { " (\(request)port \($0.stringValue ?? $0.encodedText))" } ?? ""
        let event: CoreV1.Event? = lastEvent(of: pod) {
            let field: String = $0.involvedObject.fieldPath
            return $0.message.hasPrefix(purpose + " probe")
                && (field.isEmpty || field.hasSuffix("{\(status.name)}"))
        }
        let response: String? = event.map {
            String($0.message.trimmingPrefix(purpose + " probe failed: "))
        }
        var finding = Finding(
            workload.id, reason,
            "container \(status.name) fails its \(purpose.lowercased()) probe\(target)")
        if probe?.exec == nil {
            finding.message = finding.message.detailed(response)
        } else {
            finding = finding.quoting(response, of: pod)
        }
        let declared: [Int] = pod.spec.container(status.name).ports.map(\.containerPort)
        if let number = port.integerValue, !declared.isEmpty, !declared.contains(Int(number)),
            response?.contains("refused") == true
        {
            finding.evidence.append(
                "the container declares port " + declared.map(String.init).joined(separator: ", "))
        }
        return finding
    }

    /// For trouble inside the application, which its template or any of its configuration may explain.
    func withLogs(_ given: Finding, _ status: ContainerStatus, of pod: Pod) -> Finding {
        var finding: Finding = given
        // A node serves the last run of a waiting container by default.
        let isPrevious: Bool =
            status.state.running != nil
            && !finding.hasReason(.readinessProbe, .initContainerStuck)
        let configuration: [ObjectID] = Set(pod.spec.references(in: pod.namespace).map(\.object))
            .sorted()
        finding.logSource = Finding.LogSource(
            pod: ObjectID(pod), container: status.name, isPrevious: isPrevious)
        finding.secrets = pod.secretIDs
        finding.nextCommand =
            "keelson logs \(ObjectID(pod).arguments) -c \(status.name.shellQuoted)"
            + (isPrevious ? " --previous" : "")
        finding.suspects =
            [Suspect(finding.object, ["template", "spec.containers"])]
            + configuration.map { Suspect($0, ["data", "binaryData"]) }
        return finding
    }
}

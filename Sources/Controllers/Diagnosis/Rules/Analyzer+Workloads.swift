internal import Objects
internal import ResourceModel

/// Workloads that cannot create their pods, lack some, or have failed.
extension Analyzer {
    func checkWorkloads() {
        for workload in workloads {
            let services: [ObjectID] = workload.isIdle ? [] : checkReferences(of: workload)
            var failures: [Finding] = podFindings(of: workload)
            let isServing: Bool = workload.isServing(without: Set(failures.flatMap(\.pods)))
            // A Job serves no user, and is retried within its limit.
            let isBatch: Bool = ["Job", "CronJob"].contains(workload.id.kind)
            for index in failures.indices { failures[index].sparesUsers = isServing || isBatch }
            checkCalls(
                from: workload, to: services, failures: failures + trafficFindings(of: workload))
            guard workload.id.kind != "Pod" else { continue }
            checkLastJob(of: workload)
            guard !workload.isIdle else { continue }
            checkPodCreation(of: workload)
            checkPinnedNode(of: workload)
            checkReplicas(of: workload)
            checkBlockedSchedule(of: workload)
        }
    }

    private func checkReplicas(of workload: Workload) {
        guard let (desired, ready) = workload.replicas else { return }
        let scaled = Deployment(workload.object.json)
        let count: Int = workload.groups.filter { !$0.pod.isFinished }.reduce(0) {
            $0 + $1.nodes.count
        }
        let isProgressing: Bool = workload.groups.contains {
            !$0.pod.isFinished
                && (!$0.pod.isReady || $0.pod.isTerminating
                    || age($0.pod.creation) < scaled.spec.minReadySeconds.count + 30)
        }
        let isObserved: Bool = scaled.status.observedGeneration >= scaled.generation
        let state: String = "\(ready) of \(desired) ready"
        var finding: Finding
        if isObserved,
            scaled.condition("Progressing", is: "False")?.reason == "ProgressDeadlineExceeded"
        {
            finding = Finding(
                workload.id, .rolloutStalled,
                state + ": its rollout exceeded its progress deadline")
        } else if ready < desired, count < desired, !isProgressing, !scaled.spec.paused,
            hasRead("ReplicaSet", in: workload.id.namespace)
        {
            finding = Finding(
                workload.id, .podsMissing,
                state + (count == 0 ? ": it has no pods" : ": the other pods are not created"))
            finding.evidence = isObserved ? [] : ["no controller has seen its latest spec"]
            finding.mayBeTransient = true
            // No edit of the workload keeps a controller from trying.
            finding.suspects = []
        } else {
            return
        }
        finding.explainedBy = [workload.id]
        finding.sparesUsers = workload.isServing()
        report(finding)
    }

    /// Pods that are bound to a missing node are deleted and created again, so none gets old enough to be a finding itself.
    private func checkPinnedNode(of workload: Workload) {
        let name: String = workload.template.spec.nodeName
        guard !name.isEmpty, let (desired, ready) = workload.replicas, ready < desired,
            isMissing(ObjectID("Node", "", name))
        else { return }
        var finding = Finding(workload.id, pinnedTo: name)
        finding.sparesUsers = workload.isServing()
        report(finding)
    }

    /// Why the API refuses the workload's pods. ReplicaSets have a condition for it, and other kinds
    /// only Events, which outlast the trouble.
    private func creationFailure(of workload: Workload) -> String? {
        for owner in [workload.object] + workload.children {
            switch ObjectID(owner).kind {
            case "ReplicaSet", "ReplicationController":
                let set = ReplicaSet(owner.json)
                guard set.status.replicas < set.spec.replicas ?? 1 else { continue }
                if let failure = set.condition("ReplicaFailure", is: "True") {
                    return failure.message
                }
            default:
                let times: [WallTime] =
                    workload.groups.map(\.pod.creation) + workload.children.map(\.creation)
                guard !owner.hasEnded,
                    let event = lastEvent(of: owner, where: { $0.reason == "FailedCreate" }),
                    workload.replicas.map({ $0.ready < $0.desired }) ?? workload.activePods.isEmpty,
                    workload.activePods.allSatisfy(\.isReady),
                    times.allSatisfy({ $0 <= event.lastSeen })
                else { continue }
                return event.message
            }
        }
        return nil
    }

    private func checkPodCreation(of workload: Workload) {
        guard let message = creationFailure(of: workload) else { return }
        let id: ObjectID = workload.id
        let spec: PodSpec = workload.template.spec
        var finding = Finding(id, .failedCreate, "cannot create pods: " + message)
        finding.mayBeTransient = true
        if let name = message.word(after: "exceeded quota: ")
            ?? message.word(after: "failed quota: ")
        {
            // A rollout waits for the quota that its old pods are about to free.
            guard
                !workload.groups.contains(where: {
                    $0.pod.isTerminating && age($0.pod.metadata.deletionTimestamp) < 0
                })
            else { return }
            let quota: ObjectID = id.sibling("ResourceQuota", name)
            graph.link(id, needs: quota)
            finding = Finding(
                quota, .quotaExceeded, "refuses the pods of \(id.shortName): \(message)")
            finding.suspects.append(Suspect(id, ["resources", "replicas"]))
        } else if let configuration = snapshot.webhookConfiguration(namedIn: message) {
            graph.link(id, needs: configuration)
            finding.explainedBy = [configuration]
            finding.suspects.append(Suspect(configuration, ["webhooks"]))
        } else if let policy = message.word(after: "ValidatingAdmissionPolicy '") {
            finding.suspects.append(
                Suspect(ObjectID("ValidatingAdmissionPolicy", "", String(policy.dropLast()))))
        } else if message.contains("PodSecurity") {
            finding.suspects.append(
                Suspect(ObjectID("Namespace", "", id.namespace), ["pod-security"]))
        } else if message.contains(" per Container") || message.contains(" per Pod") {
            finding.suspects += objects("LimitRange", in: id.namespace).map {
                Suspect(ObjectID($0))
            }
        }
        let named: [ObjectID] = [
            id.sibling("ServiceAccount", spec.serviceAccountName),
            ObjectID("PriorityClass", "", spec.priorityClassName),
            ObjectID("RuntimeClass", "", spec.runtimeClassName ?? ""),
        ]
        for needed in named
        where !needed.name.isEmpty && message.lowercased().contains(needed.kind.lowercased()) {
            require(needed, for: id, fields: ["serviceAccount", "ClassName"])
            finding.explainedBy.append(needed)
        }
        finding.sparesUsers = workload.isServing()
        report(finding)
    }

    /// With `Forbid`, a Job that hangs keeps every later one from starting.
    private func checkBlockedSchedule(of workload: Workload) {
        let spec: BatchV1.CronJobSpec = CronJob(workload.object.json).spec
        guard workload.id.kind == "CronJob", spec.concurrencyPolicy == "Forbid",
            let job = workload.children.first(where: { !$0.hasEnded }),
            age(job.creation) > Grace.initialization,
            let schedule = CronSchedule(spec.schedule),
            // In UTC the third start is at least the second in the CronJob's own time zone.
            let third = schedule.next(after: job.creation.seconds).flatMap(schedule.next).flatMap(
                schedule.next),
            third < snapshot.now.seconds
        else { return }
        var finding = Finding(
            workload.id, .scheduleBlocked,
            "job \(job.name) has run since \(job.creation.text), and concurrencyPolicy Forbid has skipped the runs since"
        )
        finding.nextCommand = "keelson logs " + ObjectID(job).arguments
        finding.explainedBy = [workload.id]
        finding.sparesUsers = true
        finding.suspects = []
        report(finding)
    }

    private func checkLastJob(of workload: Workload) {
        let isScheduled: Bool = workload.id.kind == "CronJob"
        guard isScheduled ? !workload.isIdle : workload.id.kind == "Job" else { return }
        let jobs: [Resource] = isScheduled ? workload.children : [workload.object]
        guard
            let job = jobs.filter(\.hasEnded).max(by: {
                ($0.creation, $0.name) < ($1.creation, $1.name)
            }),
            let failure = job.condition("Failed", is: "True"),
            // A Job that has succeeded since may not have been kept.
            CronJob(workload.object.json).status.lastSuccessfulTime ?? job.creation <= job.creation
        else { return }
        let subject: String = isScheduled ? "its last job, \(job.name), has failed" : "has failed"
        var finding = Finding(workload.id, .jobFailed, subject.detailed(failure.message))
        let pods: [Pod] = workload.groups.map(\.pod).filter {
            $0.controller?.name == job.name && $0.phase == .failed
        }
        if let pod = pods.max(by: { $0.creation < $1.creation }) {
            let detail: Finding = failedPod(pod, of: workload)
            finding.message = finding.message.detailed(detail.message)
            finding.pods = [ObjectID(pod)]
            finding.logSource = detail.logSource
            (finding.output, finding.secrets) = (detail.output, detail.secrets)
            finding.nextCommand = detail.nextCommand
            finding.suspects = detail.suspects
        }
        finding.since = failure.lastTransitionTime
        finding.sparesUsers = true
        report(finding)
    }
}

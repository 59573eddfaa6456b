package import ResourceModel

/// Runs pods until enough of them have succeeded, or too many have failed.
package struct JobPlanner: Planner {
    /// Its name.
    package static let name = "job-controller"
    /// What it looks at.
    package static let reads: [GroupVersionKind] = [.job, .pod]

    /// Makes a planner.
    package init() {}

    /// The job itself, or that of a pod; also one that is gone, if the pod still waits for it.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.kind == .job { return [object.reference] }
        let owners = observed[.job].owners(of: object, kind: .job)
        guard owners.isEmpty, object.finalizers.contains(Job.trackingFinalizer) else {
            return owners
        }
        return [ObjectReference(.job, object.namespace, Job.jobName(of: object))]
    }

    /// One step of a job.
    package func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        guard let object = observed.object(reference) else {
            // Which pods it selected cannot be told any more.
            let pods = observed[.pod].inNamespace(reference.namespace).map { Pod($0) }
            return releaseStrays(of: reference, among: pods, in: observed)
        }
        let job = Job(object.json)
        guard !job.isForeign else { return job.expiry(at: now) }
        guard let selector = job.selector, !selector.isEmpty else { return Plan() }
        let selected: [Pod] = observed[.pod].candidates(for: job, selector)
        let conditions = Conditions(job)
        let isOver = conditions.isTrue("Complete") || conditions.isTrue("Failed")
        // A job that has ended takes no more pods in: it would count them, and delete them.
        let claim = Claim(
            by: job, selector: selector, among: selected.filter { !isOver || $0.controller != nil },
            finalizer: Job.trackingFinalizer)
        // The pods are counted as they are then: those that it takes in with their finalizer.
        guard claim.plan.isSettled else { return claim.plan }
        let isComplete = observed[.pod].resourceVersion >= job.version
        var step = JobStep(
            of: job, pods: claim.owned, isComplete: isComplete, plan: claim.plan, at: now)
        step.failure = observed.failures[reference]
        step.take(in: observed[.pod])
        if !isComplete { step.plan.append(.requeue(afterSeconds: 1)) }
        let label = LabelSelector([.init(Job.nameLabel, .equals, [reference.name])])
        let labelled = observed[.pod].matching(label, in: reference.namespace).map { Pod($0) }
        let others = selected.filter { !label.matches($0.labels) }
        step.plan.append(
            releaseStrays(
                of: reference, besides: job.uid, among: labelled + others, in: observed))
        return step.plan
    }

    /// Nobody counts the pods of a job that is gone: they need not be kept for that. There may be
    /// another job of its name, which has taken in by now what it wants of those without an owner.
    private func releaseStrays(
        of reference: ObjectReference, besides uid: String? = nil, among pods: [Pod],
        in observed: Observed
    ) -> Plan {
        var plan = Plan()
        for pod in pods where pod.finalizers.contains(Job.trackingFinalizer) {
            guard Job.jobName(of: pod) == reference.name else { continue }
            if let uid, pod.controller?.uid == uid { continue }
            // Whoever made the pod had seen its job: an older cache does not tell that it is gone.
            guard observed[.job].resourceVersion >= pod.version else {
                plan.append(.requeue(afterSeconds: 1))
                continue
            }
            JobTally.release(pod, &plan)
        }
        return plan
    }
}

/// One look at a job and its pods, and what follows from it.
private struct JobStep {
    let job: Job
    let pods: [Pod]
    let active: [Pod]
    let now: WallTime
    var plan: Plan
    var tally: JobTally
    var conditions: Conditions
    var startTime: WallTime?
    /// Nil unless the job is Indexed.
    let indexes: JobIndexes?
    /// Why the last plan could not be performed.
    var failure: APIFailure?
    /// After a refusal, creations come last: a full quota or a namespace that is being deleted must
    /// not keep ended pods from being counted and released.
    var postponed = Plan()

    init(of job: Job, pods: [Pod], isComplete: Bool, plan: Plan, at now: WallTime) {
        self.job = job
        self.pods = pods
        self.now = now
        self.plan = plan
        active = pods.filter(\.isActive)
        let indexes: JobIndexes? = job.isIndexed ? JobIndexes(of: job, pods: pods) : nil
        let held: Set<String> = indexes?.awaitingReplacement(among: pods) ?? []
        tally = JobTally(of: job, pods: pods, isComplete: isComplete, holding: held, &self.plan)
        conditions = Conditions(job)
        startTime = job.startTime
        self.indexes = indexes
    }

    mutating func take(in cache: ObjectCache) {
        if conditions.isTrue("Complete") || conditions.isTrue("Failed") {
            deleteActive(active)
            plan.append(job.expiry(at: now))
        } else if job.isTerminating {
            for pod in active where pod.finalizers.contains(Job.trackingFinalizer) {
                JobTally.release(pod, &plan)
            }
        } else {
            noteSuspension()
            judge()
            let isEnding =
                conditions.isTrue("FailureTarget") || conditions.isTrue("SuccessCriteriaMet")
            if conditions.isTrue("SuccessCriteriaMet") {
                dismiss(active)
            } else if isEnding {
                deleteActive(active)
            } else if job.isSuspended {
                dismiss(active)
            } else if let indexes {
                keepRunning(indexes, in: cache)
            } else {
                keepRunning(in: cache)
            }
            if isEnding { finish() }
        }
        writeStatus()
        plan.append(postponed)
    }
}

/// How a job ends.
extension JobStep {
    private mutating func noteSuspension() {
        if job.isSuspended {
            // A work queue with one success is complete once its other pods are dismissed.
            let isDone: Bool = job.completions == nil && tally.count(.succeeded) > 0
            guard !conditions.isTrue("Suspended"), !isDone else { return }
            startTime = nil
            conditions.set("Suspended", "True", "JobSuspended", "Job suspended", at: now)
            plan.emit(.normal, "Suspended", "Job suspended", about: job, by: JobPlanner.name)
        } else {
            startTime = startTime ?? now
            guard conditions.isTrue("Suspended") else { return }
            startTime = now
            conditions.set("Suspended", "False", "JobResumed", "Job resumed", at: now)
            plan.emit(.normal, "Resumed", "Job resumed", about: job, by: JobPlanner.name)
        }
    }

    /// Whether enough has succeeded or too much failed. A verdict stands.
    private mutating func judge() {
        guard !conditions.isTrue("FailureTarget"), !conditions.isTrue("SuccessCriteriaMet") else {
            return
        }
        for pod in pods
        where pod.finalizers.contains(Job.trackingFinalizer)
            && JobTally.outcome(of: pod, in: job) == .failed
        {
            let failure: PodFailure = PodFailure(of: pod, in: job)
            if failure.action == "FailJob" { return fail("PodFailurePolicy", failure.message) }
        }
        if tally.count(.failed) + tally.heldFailures > job.backoffLimit || isRestartedTooOften {
            return fail("BackoffLimitExceeded", "Job has reached the specified backoff limit")
        }
        if let indexes {
            if indexes.failed.total > job.integer("spec.maxFailedIndexes") ?? .max {
                return fail(
                    "MaxFailedIndexesExceeded",
                    "Job has exceeded the specified maximal number of failed indexes")
            }
            if !indexes.failed.isEmpty, indexes.open.isEmpty {
                return fail("FailedIndexes", "Job has failed indexes")
            }
            if let rule = indexes.metSuccessRule {
                return conditions.set(
                    "SuccessCriteriaMet", "True", "SuccessPolicy", "Matched rules at index \(rule)",
                    at: now)
            }
        }
        let succeeded = indexes?.completed.total ?? tally.count(.succeeded)
        let mayStillFail: Bool = pods.contains { job.awaitsEnd(of: $0) && $0.finalizers.contains(Job.trackingFinalizer) }
        if job.completions.map({ succeeded >= $0 }) ?? (succeeded > 0 && active.isEmpty && !mayStillFail) {
            return conditions.set(
                "SuccessCriteriaMet", "True", "CompletionsReached",
                "Reached expected number of succeeded pods", at: now)
        }
        guard !job.isSuspended, let deadline = job.activeDeadlineSeconds, let startTime else {
            return
        }
        let left = startTime.adding(seconds: Int64(deadline)).seconds(since: now)
        if left <= 0 {
            fail("DeadlineExceeded", "Job was active longer than specified deadline")
        } else {
            plan.append(.requeue(afterSeconds: left))
        }
    }

    /// Whether containers that begin anew within their pods have done so too often. Such pods
    /// never fail: Kubernetes counts the restarts instead (`pastBackoffLimitOnFailure`).
    private var isRestartedTooOften: Bool {
        guard job.template["spec"]["restartPolicy"] == "OnFailure" else { return false }
        var restarts: Int64 = 0
        for pod in pods where !pod.isFinished {
            for field in ["initContainerStatuses", "containerStatuses"] {
                for status in pod.json["status"][field].arrayValue ?? [] {
                    restarts += status["restartCount"].integerValue ?? 0
                }
            }
        }
        return restarts >= max(1, Int64(job.backoffLimit))
    }

    private mutating func fail(_ reason: String, _ message: String) {
        conditions.set("FailureTarget", "True", reason, message, at: now)
        plan.emit(.warning, reason, message, about: job, by: JobPlanner.name)
    }

    /// The end is told once all pods have ended and are counted.
    private mutating func finish() {
        guard active.isEmpty, tally.uncounted.isEmpty, pods.allSatisfy(\.isFinished),
            indexes?.awaitingReplacement(among: pods).isEmpty ?? true
        else { return }
        for (verdict, end) in [("FailureTarget", "Failed"), ("SuccessCriteriaMet", "Complete")] {
            guard conditions.isTrue(verdict), let cause = conditions[verdict] else { continue }
            conditions.set(
                end, "True", cause["reason"].stringValue ?? "", cause["message"].stringValue ?? "",
                at: now)
            if end == "Complete" {
                plan.emit(.normal, "Completed", "Job completed", about: job, by: JobPlanner.name)
            }
        }
    }

    private mutating func writeStatus() {
        var status: JSON = [:]
        if !conditions.list.isEmpty { status["conditions"] = conditions.json }
        status["startTime"] = startTime?.json
        if conditions.isTrue("Complete") {
            status["completionTime"] = conditions["Complete"]["lastTransitionTime"]
        }
        let counts = [
            ("active", active.count), ("succeeded", indexes?.completed.total ?? tally.succeeded),
            ("failed", tally.failed),
        ]
        for (name, count) in counts where count > 0 { status[name] = .integer(Int64(count)) }
        if let indexes {
            if !indexes.completed.isEmpty {
                status["completedIndexes"] = indexes.completed.indexText
            }
            if job.backoffLimitPerIndex != nil { status["failedIndexes"] = indexes.failed.indexText }
        }
        let terminating = pods.count { $0.isTerminating && !$0.isFinished }
        status["terminating"] = .integer(Int64(terminating))
        status["uncountedTerminatedPods"] = tally.json
        status["ready"] = .integer(Int64(active.count(where: \.isReady)))
        plan.updateStatus(of: job, to: status)
    }
}

/// The pods of a job.
extension JobStep {
    /// Until a pod succeeds, the status tells how many have failed in a row.
    private var backOffSeconds: Int64 {
        let recorded: Int = tally.count(.succeeded) == 0 ? tally.count(.failed) : 0
        return JobBackoff.seconds(after: pods, recorded: recorded, at: now)
    }

    private mutating func keepRunning(in cache: ObjectCache) {
        let wanted: Int
        if let completions = job.completions {
            wanted = min(job.parallelism, max(0, completions - tally.count(.succeeded)))
        } else {
            // Once one has succeeded the others end by themselves.
            wanted = tally.count(.succeeded) > 0 ? active.count : job.parallelism
        }
        if active.count > wanted {
            dismiss(DeletionOrder.first(active.count - wanted, of: active))
            return
        }
        let missing: Int = wanted - active.count - pods.count(where: job.awaitsEnd)
        guard missing > 0 else { return }
        let wait = backOffSeconds
        if wait > 0 { return plan.append(.requeue(afterSeconds: wait)) }
        var slots: PodSlots<Job> = PodSlots(of: job, in: cache)
        for _ in 0..<min(missing, ReplicaSetPlanner.burst(for: job)) {
            var pod: JSON = Pod.make(from: job.template, name: "", ownedBy: job)
            slots.assign(to: &pod)
            create(pod)
        }
    }

    /// One pod for each of the lowest indexes that are open.
    private mutating func keepRunning(_ indexes: JobIndexes, in cache: ObjectCache) {
        let open: RangeSet<Int> = indexes.open
        var taken: Set<Int> = []
        var kept: [Pod] = []
        let duplicates: [Pod] = Dictionary(grouping: active, by: JobIndexes.index).values
            .filter { $0.count > 1 }.flatMap { DeletionOrder.first($0.count - 1, of: $0) }
        let surplus = Set<String>(duplicates.map(\.uid))
        for pod in active {
            if let index = JobIndexes.index(of: pod), open.contains(index), !surplus.contains(pod.uid) {
                taken.insert(index)
                kept.append(pod)
            } else {
                dismiss([pod])
            }
        }
        if kept.count > job.parallelism {
            return dismiss(DeletionOrder.first(kept.count - job.parallelism, of: kept))
        }
        taken.formUnion(pods.filter(job.awaitsEnd).compactMap(JobIndexes.index))
        var room: Int = min(job.parallelism - taken.count, ReplicaSetPlanner.burst(for: job))
        let families: [Int?: [Pod]] = Dictionary(grouping: pods, by: JobIndexes.index)
        let commonWait: Int64? =
            job.backoffLimitPerIndex == nil ? backOffSeconds : nil
        var slots: PodSlots<Job>?
        for index in open.ranges.joined() where !taken.contains(index) {
            guard room > 0 else { return }
            let wait: Int64 =
                commonWait
                ?? JobBackoff.seconds(
                    after: families[index] ?? [], recorded: indexes.attempts(of: index), at: now)
            if wait > 0 {
                plan.append(.requeue(afterSeconds: wait))
                if commonWait == nil { continue }
                return
            }
            var pod: JSON = Pod.make(from: job.template, name: "", ownedBy: job)
            if slots == nil { slots = PodSlots(of: job, in: cache) }
            slots?.assign(to: &pod, sequence: "\(index)", infix: "\(index)-")
            indexes.assign(index, to: &pod)
            create(pod)
            room -= 1
        }
    }

    /// Deletes pods that are not wanted now though nothing is wrong with them. As in Kubernetes
    /// they are let go first: a tracked pod that is deleted counts as failed.
    private mutating func dismiss(_ pods: [Pod]) {
        for pod in pods {
            if pod.finalizers.contains(Job.trackingFinalizer) { JobTally.release(pod, &plan) }
            deleteActive([pod])
        }
    }

    private mutating func deleteActive(_ pods: [Pod]) {
        for pod in pods {
            plan.append(.delete(pod.reference, uid: pod.uid, .background))
            plan.emit(
                .normal, "SuccessfulDelete", "Deleted pod: \(pod.name)", about: job,
                by: JobPlanner.name)
        }
    }

    private mutating func create(_ pod: JSON) {
        var pod = pod
        let finalizers = pod.value(at: "metadata.finalizers").arrayValue ?? []
        pod["metadata"]["finalizers"] = .array(finalizers + [.string(Job.trackingFinalizer)])
        var creation: Plan = Plan()
        creation.append(.create(pod))
        creation.emit(
            .normal, "SuccessfulCreate", "Created pod: \(Pod(pod).name)", about: job,
            by: JobPlanner.name)
        guard let failure else { return plan.append(creation) }
        if postponed.actions.isEmpty {
            postponed.emit(
                .warning, "FailedCreate", "Error creating: \(failure.message)", about: job,
                by: JobPlanner.name)
        }
        postponed.append(creation)
    }
}

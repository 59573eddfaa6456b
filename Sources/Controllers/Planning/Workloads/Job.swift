import ResourceModel

/// What planners ask of a job.
extension Job {
    /// Keeps an ended pod until it is counted.
    static let trackingFinalizer = "batch.kubernetes.io/job-tracking"
    /// Names its job; on every pod, unless the job's selector was given by hand.
    static let nameLabel = "batch.kubernetes.io/job-name"

    /// How many pods must succeed; nil if the pods decide among themselves.
    var completions: Int? { spec.completions }
    /// How many pods run at a time.
    var parallelism: Int { spec.parallelism ?? 1 }
    /// How many pods may fail.
    var backoffLimit: Int { spec.backoffLimit ?? 6 }
    /// How long it may be active.
    var activeDeadlineSeconds: Int? { spec.activeDeadlineSeconds?.count }
    /// How long it is kept once it has ended.
    var ttlSeconds: Int? { integer("spec.ttlSecondsAfterFinished") }
    /// Whether it is held.
    var isSuspended: Bool { spec.suspend == true }
    /// Whether its pods are numbered.
    var isIndexed: Bool { spec.completionMode == "Indexed" }
    /// What the pods run.
    var template: JSON? { spec.template }
    /// Since when it is active.
    var startTime: WallTime? { status.startTime }

    /// Whether somebody else runs it.
    var isForeign: Bool {
        let manager = spec.managedBy
        return manager != nil && manager != "kubernetes.io/job-controller"
    }

    /// The name of the job that runs a pod or ran it, also of one that is gone; empty if nothing
    /// tells it, as where a job with a selector given by hand has left its pods behind.
    static func jobName(of pod: some ObjectView) -> String {
        if let controller = pod.controller, controller.kind == .job { return controller.name }
        return pod.labels[nameLabel].stringValue ?? ""
    }
}

/// How many pods of a job have ended how. Exact whatever happens to the pods afterwards: the uid
/// of an ended pod is first written down in the status, then the pod's finalizer goes, then the
/// uid becomes part of the number.
struct JobTally {
    private(set) var succeeded: Int
    private(set) var failed: Int
    private(set) var heldFailures: Int = 0
    private(set) var uncounted: [Outcome: [String]] = [:]
    /// Ended pods for which the status has no room yet. They keep their finalizer.
    private var deferred: [Outcome: Int] = [:]

    /// This keeps the status below 20 kB, as in Kubernetes.
    private static let uncountedMax: Int = 500

    enum Outcome: String, CaseIterable {
        case succeeded
        case failed
    }

    /// - Parameters:
    ///   - pods: all pods of the job that are there.
    ///   - isComplete: whether those are all that were there when the job became what it is; else
    ///     what is missing may not have been seen yet.
    init(of job: Job, pods: [Pod], isComplete: Bool, holding held: Set<String>, _ plan: inout Plan) {
        succeeded = job.status.succeeded
        failed = job.status.failed
        let tracked = pods.filter { $0.finalizers.contains(Job.trackingFinalizer) }
        let byUID = Dictionary(uniqueKeysWithValues: tracked.map { ($0.uid, $0) })
        let status = job.json.value(at: "status.uncountedTerminatedPods")
        var noted: Set<String> = []
        for outcome in Outcome.allCases {
            for uid in (status[outcome.rawValue].arrayValue ?? []).compactMap(\.stringValue) {
                noted.insert(uid)
                if let pod = byUID[uid] { Self.release(pod, &plan) }
                if isComplete, byUID[uid] == nil {
                    add(1, to: outcome)
                } else {
                    uncounted[outcome, default: []].append(uid)
                }
            }
        }
        for pod in tracked where !noted.contains(pod.uid) {
            guard let outcome = Self.outcome(of: pod, in: job) else { continue }
            let isIgnored: Bool = PodFailure(of: pod, in: job).action == "Ignore"
            if held.contains(pod.uid) {
                heldFailures += isIgnored ? 0 : 1
                continue
            }
            if isIgnored || !job.hasIndex(of: pod) {
                Self.release(pod, &plan)
                continue
            }
            if uncounted.values.reduce(0, { $0 + $1.count }) < Self.uncountedMax {
                uncounted[outcome, default: []].append(pod.uid)
            } else {
                deferred[outcome, default: 0] += 1
            }
        }
    }

    /// Those written down count as well.
    func count(_ outcome: Outcome) -> Int {
        (outcome == .succeeded ? succeeded : failed) + (uncounted[outcome]?.count ?? 0)
            + deferred[outcome, default: 0]
    }

    private mutating func add(_ count: Int, to outcome: Outcome) {
        if outcome == .succeeded { succeeded += count } else { failed += count }
    }

    /// How a pod has ended; one that was deleted before has failed.
    static func outcome(of pod: Pod, in job: Job) -> Outcome? {
        // A pod that its failing Job stops was cut off, even if it exits with 0 on SIGTERM.
        if pod.isTerminating, Conditions(job).isTrue("FailureTarget") { return .failed }
        if pod.phase == .succeeded { return .succeeded }
        return pod.phase == .failed || pod.isTerminating && !job.awaitsEnd(of: pod) ? .failed : nil
    }

    /// Lets a pod go that has been counted, or is not to be.
    static func release(_ pod: Pod, _ plan: inout Plan) {
        let kept = pod.finalizers.filter { $0 != Job.trackingFinalizer }.map(JSON.string)
        plan.append(
            .patch(
                pod.reference,
                [
                    "metadata": [
                        "finalizers": .array(kept),
                        "resourceVersion": .string(pod.resourceVersion),
                    ]
                ]))
    }

    var json: JSON {
        var json = JSON.emptyObject
        for outcome in Outcome.allCases {
            guard let uids = uncounted[outcome] else { continue }
            json[outcome.rawValue] = .array(uids.sorted().map(JSON.string))
        }
        return json
    }
}

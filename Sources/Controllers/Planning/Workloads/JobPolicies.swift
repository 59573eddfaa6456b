import ResourceModel

/// What a Job's `podFailurePolicy` makes of a failed pod.
struct PodFailure {
    /// `FailJob`, `FailIndex`, `Ignore` or `Count`.
    private(set) var action: String = "Count"
    private(set) var message: String = ""

    /// The first rule that matches decides.
    init(of pod: Pod, in job: Job) {
        guard pod.phase == .failed || pod.isTerminating && !pod.isFinished else { return }
        for (index, rule) in (job.spec.podFailurePolicy?.rules ?? []).enumerated() {
            guard let cause = Self.cause(matching: rule, pod) else { continue }
            action = rule.action
            message = "\(cause) matching \(action) rule at index \(index)"
            return
        }
    }

    private static func cause(matching rule: BatchV1.PodFailurePolicyRule, _ pod: Pod) -> String? {
        for pattern in rule.onPodConditions {
            let wanted: String = pattern.status.isEmpty ? "True" : pattern.status
            if pod.status.conditions.first(where: { $0.type == pattern.type })?.status == wanted {
                return "Pod \(pod.key) has condition \(pattern.type)"
            }
        }
        guard let codes = rule.onExitCodes else { return nil }
        for status in pod.status.containerStatuses + pod.status.initContainerStatuses {
            guard let code = status.state.terminated?.exitCode, code != 0,
                codes.containerName == nil || codes.containerName == status.name,
                codes.values.contains(code) == (codes.operator == "In")
            else { continue }
            return "Container \(status.name) for pod \(pod.key) failed with exit code \(code)"
        }
        return nil
    }
}

/// Which indexes of an Indexed Job have succeeded, and which have failed for good.
struct JobIndexes {
    static let indexKey: String = "batch.kubernetes.io/job-completion-index"
    private static let failuresKey: String = "batch.kubernetes.io/job-index-failure-count"
    private static let ignoredKey: String = "batch.kubernetes.io/job-index-ignored-failure-count"

    private(set) var completed: RangeSet<Int>
    private(set) var failed: RangeSet<Int>
    /// For `backoffLimitPerIndex`: how often each index has failed.
    private var failures: [Int: Int] = [:]
    /// The failures of each index that the pod failure policy ignores.
    private var ignored: [Int: Int] = [:]
    private let all: Range<Int>
    private let job: Job

    init(of job: Job, pods: [Pod]) {
        self.job = job
        all = 0..<max(0, job.completions ?? 0)
        completed = RangeSet(indexes: job.status.completedIndexes)
        failed = RangeSet(indexes: job.status.failedIndexes ?? "")
        // The pods that a failed Job stops say nothing about their indexes.
        let hasFailed: Bool = Conditions(job).isTrue("FailureTarget")
        for pod in pods {
            guard let index = Self.index(of: pod), all.contains(index) else { continue }
            let outcome: JobTally.Outcome? = JobTally.outcome(of: pod, in: job)
            // A pod that has lost its finalizer is counted, or was dismissed.
            let isTracked: Bool = pod.finalizers.contains(Job.trackingFinalizer)
            if outcome == .succeeded, isTracked { completed.insert(contentsOf: index..<index + 1) }
            guard outcome == .failed, !hasFailed, isTracked || !pod.isTerminating,
                let limit = job.backoffLimitPerIndex
            else { continue }
            let action: String = PodFailure(of: pod, in: job).action
            let count: Int = Self.count(Self.failuresKey, of: pod) + (action == "Ignore" ? 0 : 1)
            let excused: Int = Self.count(Self.ignoredKey, of: pod) + (action == "Ignore" ? 1 : 0)
            ignored[index] = max(excused, ignored[index] ?? 0)
            failures[index] = max(count, failures[index] ?? 0)
            if count > limit || action == "FailIndex" {
                failed.insert(contentsOf: index..<index + 1)
            }
        }
        completed.formIntersection(RangeSet(all))
        failed = failed.intersection(RangeSet(all)).subtracting(completed)
    }

    static func index(of pod: Pod) -> Int? { pod.annotation(indexKey).flatMap { Int($0) } }

    private static func count(_ key: String, of pod: Pod) -> Int {
        max(0, pod.annotation(key).flatMap { Int32($0) }.map { Int($0) } ?? 0)
    }

    /// For `backoffLimitPerIndex`: how many pods of an index have failed, ignored or not.
    func attempts(of index: Int) -> Int { failures[index, default: 0] + ignored[index, default: 0] }

    /// The indexes that still need a pod to succeed.
    var open: RangeSet<Int> { RangeSet(all).subtracting(completed).subtracting(failed) }

    /// The UIDs of failed pods that keep their finalizer: until it is replaced, such a pod is the only record
    /// of how often its index has failed.
    func awaitingReplacement(among pods: [Pod]) -> Set<String> {
        guard job.backoffLimitPerIndex != nil, !job.isTerminating,
            !["FailureTarget", "SuccessCriteriaMet", "Failed", "Complete"].contains(
                where: Conditions(job).isTrue)
        else { return [] }
        let open: RangeSet<Int> = open
        func order(_ pod: Pod) -> (Int, WallTime) {
            (pod.annotation(Self.failuresKey).flatMap { Int($0) } ?? 0, pod.creation)
        }
        return Set(
            Dictionary(grouping: pods, by: Self.index).compactMap { index, family -> String? in
                guard let index, open.contains(index), !family.contains(where: \.isActive) else {
                    return nil
                }
                return family.filter { $0.finalizers.contains(Job.trackingFinalizer) }.max {
                    order($0) < order($1)
                }?.uid
            })
    }

    /// The first rule of `successPolicy` that is met.
    var metSuccessRule: Int? {
        job.spec.successPolicy?.rules.firstIndex { rule in
            let named: RangeSet<Int> =
                rule.succeededIndexes.map { RangeSet(indexes: $0) } ?? RangeSet(all)
            let needed: Int = rule.succeededCount ?? named.total
            return !completed.isEmpty && named.intersection(completed).total >= needed
        }
    }

    /// Gives a pod its index: as annotation, label, variable and hostname.
    func assign(_ index: Int, to object: inout JSON) {
        var pod = Pod(object)
        pod.metadata.annotations[Self.indexKey] = "\(index)"
        pod.metadata.labels[Self.indexKey] = "\(index)"
        if job.backoffLimitPerIndex != nil {
            pod.metadata.annotations[Self.failuresKey] = "\(failures[index] ?? 0)"
            if let count = ignored[index], count > 0 {
                pod.metadata.annotations[Self.ignoredKey] = "\(count)"
            }
        }
        let hostname: String = "\(job.name)-\(index)"
        if NameRule.dns1123Label.allows(hostname) { pod.spec.hostname = hostname }
        let field = CoreV1.ObjectFieldSelector.with {
            $0.apiVersion = "v1"
            $0.fieldPath = "metadata.labels['\(Self.indexKey)']"
        }
        let variable = CoreV1.EnvVar.with {
            $0.name = "JOB_COMPLETION_INDEX"
            $0.valueFrom = .with { $0.fieldRef = field }
        }
        for list in [\PodSpec.initContainers, \PodSpec.containers] {
            for (place, container) in pod.spec[keyPath: list].enumerated()
            where !container.env.contains(where: { $0.name == variable.name }) {
                pod.spec[keyPath: list][place].env.append(variable)
            }
        }
        object = pod.json
    }
}

extension RangeSet<Int> {
    /// Reads a text such as `1,3-5`.
    fileprivate init(indexes text: String) {
        self.init()
        for part in text.split(separator: ",") {
            let ends: [Int] = part.split(separator: "-").compactMap { Int32($0) }.map { Int($0) }
            if let low = ends.first, let high = ends.last, low <= high {
                insert(contentsOf: low..<high + 1)
            }
        }
    }

    var total: Int { ranges.reduce(0) { $0 + $1.count } }

    var indexText: JSON {
        let parts: [String] = ranges.map { range in
            range.count > 2
                ? "\(range.lowerBound)-\(range.upperBound - 1)"
                : range.map { "\($0)" }.joined(separator: ",")
        }
        return .string(parts.joined(separator: ","))
    }
}

extension Job {
    var backoffLimitPerIndex: Int? { spec.backoffLimitPerIndex }

    /// False for a pod of an Indexed Job whose index is missing, or beyond a reduced `completions`.
    func hasIndex(of pod: Pod) -> Bool {
        !isIndexed || JobIndexes.index(of: pod).map { $0 >= 0 && $0 < completions ?? 0 } == true
    }

    /// Whether a terminating pod counts, and is replaced, only once its node reports its end. No
    /// report comes of a pod that has no node or was deleted by force.
    func awaitsEnd(of pod: Pod) -> Bool {
        waitsForTermination && pod.isTerminating && !pod.isFinished && pod.nodeName != nil
            && pod.metadata.deletionGracePeriodSeconds != 0
    }

    private var waitsForTermination: Bool {
        spec.podReplacementPolicy == "Failed"
            || spec.podFailurePolicy != nil
    }
}

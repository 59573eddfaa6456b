import Diagnosis
import Objects
import Primitives
import ResourceModel

@testable import SyncPlanning

/// A planner, and a small cluster and source that answer its actions at once.
struct PlannerRig {
    var claims: [NearbyClaim] = []
    var pods: [Pod] = []
    var downNodes: [String] = []
    var findings: [Finding] = []
    var backup = StepOutcome.backedUp(name: "first", warnings: [], adopted: [])
    /// Answers in place of the newest commit.
    var sourceResult: SourceResult?
    /// The actions that fail, by name.
    var failing: Set<String> = []
    var live: [MemberID: JSON] = [:]
    /// The names of the actions since the last push, with the names of the objects that were written.
    private(set) var log: [String] = []
    private(set) var set: ManifestSet
    private var commits: [Int: RenderedCommit] = [:]
    private var head: Candidate?
    private var planner: SetPlanner
    private var timer: Duration?
    private var elapsed = Duration.zero
    private var version = 0

    init(_ spec: String = "") throws {
        set = ManifestSet(
            try yaml(
                """
                {apiVersion: keelson.dev/v1alpha1, kind: ManifestSet, metadata: {name: shop, uid: abcd, generation: 1},
                 spec: {git: {url: 'git://host/shop'}, serviceAccount: {namespace: shop, name: sync}, timeout: 30s, \(spec)}}
                """))
        planner = SetPlanner(set, commits: [:], at: SetTime(wall: Self.start, elapsed: .zero))
    }

    static let start = WallTime(seconds: 1_000)
    static let web = MemberID("Deployment.apps", "shop", "web")

    var now: SetTime {
        SetTime(wall: Self.start.adding(seconds: elapsed.components.seconds), elapsed: elapsed)
    }
    var image: String? {
        live[Self.web].flatMap { Deployment($0).spec.template.spec.containers.first?.image }
    }

    /// The pods of the image `bad` are never ready.
    static func commit(_ image: String, note: String = "") throws -> RenderedCommit {
        let rows = [
            "[deployments, file, {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}, spec: {replicas: 1, template: {spec: {containers: [{name: c, image: \(image)}]}}}}]",
            "[configmaps, file, {apiVersion: v1, kind: ConfigMap, metadata: {name: notes, namespace: shop}, data: {note: '\(note)'}}]",
        ]
        return try RenderedCommit(
            decoding: Bytes(
                (["[]"] + rows.map { try yaml($0).encodedText }).joined(separator: "\n").utf8))
    }

    mutating func push(_ name: String, _ commit: RenderedCommit, trigger: String = "") {
        head = Candidate(SyncV1alpha1.Revision(["commit": .string(name)]), commit)
        log = []
        self.trigger(trigger + name)
    }

    mutating func trigger(_ text: String) {
        set.metadata.annotations[ManifestSet.triggerAnnotation] = text
        send([.triggered(text)])
    }

    mutating func addClaim(in namespace: String = "shop") throws {
        let claim = try yaml(
            "{metadata: {name: data, namespace: \(namespace), creationTimestamp: '\(Self.start.text)'}, status: {phase: Bound}}"
        )
        claims.append(NearbyClaim(PersistentVolumeClaim(claim), owners: []))
    }

    mutating func addPod(_ image: String, hasStarted: Bool) throws {
        let state = hasStarted ? "terminated: {exitCode: 1}" : "waiting: {}"
        pods.append(
            Pod(
                try yaml(
                    """
                    {metadata: {name: web-1, namespace: shop, creationTimestamp: '\(now.wall.text)'},
                     spec: {nodeName: one, containers: [{name: c, image: \(image)}]}, status: {containerStatuses: [{name: c, state: {\(state)}}]}}
                    """)))
    }

    mutating func edit(_ id: MemberID, _ change: (inout JSON) -> Void) {
        var object = live[id] ?? .null
        change(&object)
        send([.observed(id, store(object))])
    }

    /// A new planner starts from what the old one has saved.
    mutating func restart(after seconds: Int = 0) throws {
        elapsed += .seconds(seconds)
        planner = SetPlanner(
            set, commits: try commits.mapValues { try RenderedCommit(decoding: $0.encoded) },
            at: now)
        send([])
    }

    mutating func pass(seconds: Int) {
        let end = elapsed + .seconds(seconds)
        while let due = timer, due <= end {
            (elapsed, timer) = (max(elapsed, due), nil)
            send([.timer])
        }
        elapsed = end
    }

    mutating func send(_ given: [SetEvent]) {
        var events = given
        while case let actions = planner.plan(events, at: now), !actions.isEmpty {
            events = actions.flatMap { perform($0) }
        }
    }

    private mutating func perform(_ action: SetAction) -> [SetEvent] {
        let name = Mirror(reflecting: action).children.first?.label ?? "\(action)"
        log.append(name)
        guard !failing.contains(name) else { return [.failed("the server is away")] }
        switch action {
        case .saveStatus(let status): set.status = status
        case .saveCandidate(let commit, let number), .updateCommit(let commit, let number):
            commits[number] = commit
        case .removeBlobs(let kept, _): commits = commits.filter { kept.contains($0.key) }
        case .setTimer(let due): timer = due
        case .readSource(let request): return [.sourceRead(sourceResult ?? read(request))]
        case .validate(let candidate, _):
            return [.sourceRead(.validated(candidate, CommitPlan(hidesValues: false)))]
        case .startStep(let task): return [.stepEnded(attempt: task.attempt, backup)]
        case .reconcile(let tasks, _): return [.reconciled(tasks.map { reconcile($0) })]
        case .listPods(let query):
            var survey = PodSurvey(query)
            survey.pods = pods.filter(query.wants).map { ($0, [Self.web]) }
            for node in downNodes { survey.note(node: ["metadata": ["name": .string(node)]]) }
            if query.needsClaims(survey) { survey.claims = claims(in: query.risk.claimNamespaces) }
            return [.podsListed(survey)]
        case .listClaims(let namespaces): return [.claimsListed(claims(in: namespaces))]
        case .diagnose(_, .all): return [.diagnosed([])]
        case .diagnose: return [.diagnosed(findings)]
        case .findPrunable: return [.prunableFound(SetPrune())]
        default: break
        }
        return []
    }

    private func claims(in namespaces: [String]) -> [NearbyClaim] {
        claims.filter { namespaces.contains($0.id.namespace) }
    }

    private func read(_ request: SourceRequest) -> SourceResult {
        guard let head, request.need(atHead: head.revision.commit, settings: "") != .nothing else {
            return .unchanged(commit: head?.revision.commit ?? "")
        }
        return .rendered(head)
    }

    private mutating func reconcile(_ task: ObjectTask) -> ObjectOutcome {
        let (id, declared) = (task.object.id, task.object.document.json)
        let differs = live[id].map(Inventory.manifest) != declared
        do {
            var outcome = try task.outcome(live: live[id], differs ? [Difference(nil)] : [])
            if outcome.decision == .success(.write) {
                log.append("write " + id.name)
                _ = store(declared)
            }
            outcome.observation = live[id].map(Self.observation)
            return outcome
        } catch {
            return ObjectOutcome(task, .failure(error))
        }
    }

    private mutating func store(_ given: JSON) -> Observation {
        var object = given
        version += 1
        object["metadata"]["resourceVersion"] = .string("\(version)")
        object["metadata"]["generation"] = 1
        let ready: JSON = given.encodedText.contains("\"bad\"") ? 0 : 1
        object["status"] = [
            "observedGeneration": 1, "replicas": 1, "updatedReplicas": 1, "readyReplicas": ready,
            "availableReplicas": ready,
        ]
        live[MemberID(object)] = object
        return Self.observation(object)
    }

    private static func observation(_ object: JSON) -> Observation {
        Observation(object, rules: DiagnosisRules(), reportingKinds: [])
    }
}

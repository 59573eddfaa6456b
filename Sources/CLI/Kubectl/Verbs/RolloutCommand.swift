internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Describing
internal import Diagnosis
internal import HostSystem
internal import ModelPlanning
internal import ResourceModel

/// `keelson rollout`.
package struct RolloutCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rollout", abstract: "Manage the rollout of a workload.",
        subcommands: [
            RolloutStatusCommand.self, RolloutHistoryCommand.self, RolloutUndoCommand.self,
            RolloutRestartCommand.self, RolloutPauseCommand.self, RolloutResumeCommand.self,
            RolloutPromoteCommand.self, RolloutAbortCommand.self,
        ])

    package init() {}
}

/// `keelson rollout status`.
struct RolloutStatusCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Wait for a rollout to finish.",
        discussion: "keelson rollout status deployment/web")
    @OptionGroup var workloads: WorkloadOptions
    @Flag(name: .shortAndLong, inversion: .prefixedNo, help: "Wait until the rollout finishes.")
    var watch = true
    @Option(help: "Timeout, such as 60s; 0 for none.") var timeout = "0s"
    @Option(help: "Fail if a deployment is at another revision; 0 for any.") var revision = 0
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let places = try workloads.places(session, verb: "view the status of")
        let waiting = Waiting(session, timeout: try ShortDuration.parse(timeout, flag: "timeout"))
        for place in places {
            session.attempt {
                _ = try session.get(place)
                try follow(place, waiting)
            }
        }
    }

    private func follow(_ place: ObjectPlace, _ waiting: Waiting) throws {
        let line = LiveLine(isSaidOnPipes: true)
        defer { line.end() }
        var problem: String?
        var hasFailed: Bool = false
        let isOver = try waiting.follow(place) { object in
            guard let object else { throw CommandFailure("object has been deleted") }
            problem = refusal(place.kind.naming(object))
            guard problem == nil else { return true }
            let isModel: Bool = place.kind.kind == ModelRollouts.kind
            switch isModel
                ? ModelFindings.progress(object) : Readiness.progress(place.kind.naming(object))
            {
            case .none: problem = "no status viewer has been implemented for \(place.kind.kind)"
            case .failed(let why):
                problem = why
                // A model's failure names its cause already.
                hasFailed = !isModel
            case .done(let text): line.end(text)
            case .waiting(let text):
                if watch { line.show(text) } else { Standard.say(text) }
                return !watch
            }
            return true
        }
        guard problem != nil || !isOver else { return }
        line.end()
        waiting.session.tell(CommandFailure(problem ?? "timed out waiting for the condition"))
        if hasFailed || !isOver { waiting.session.explain([place]) }
    }

    /// Why there is no roll-out to follow; nil if there is one.
    private func refusal(_ object: JSON) -> String? {
        guard !Readiness.updatesOnDelete(object) else {
            return "rollout status is only available for RollingUpdate strategy type"
        }
        guard revision > 0, object["kind"] == "Deployment" else { return nil }
        let annotations = object["metadata"]["annotations"]
        let running = annotations["deployment.kubernetes.io/revision"].stringValue ?? "0"
        guard running != "\(revision)" else { return nil }
        return "desired revision (\(revision)) is different from the running revision (\(running))"
    }
}

/// `keelson rollout history`.
struct RolloutHistoryCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "history", abstract: "List the revisions of a workload.",
        discussion: "keelson rollout history deployment/web")
    @OptionGroup var workloads: WorkloadOptions
    @Option(help: "Show the pod template of this revision.") var revision = 0
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard revision >= 0 else {
            throw CommandFailure("revision must be a positive integer: \(revision)")
        }
        for place in try workloads.places(session, verb: "view the history of") {
            guard place.kind.kind != ModelRollouts.kind else {
                try ModelRollouts.showHistory(place, revision: revision, session)
                continue
            }
            let revisions = try Rollout.revisions(of: try session.get(place), place, session)
            guard revision == 0 else {
                try show(revisions.first { $0.number == revision }, place)
                continue
            }
            Standard.say(place.printed + " ")
            guard !revisions.isEmpty else {
                Standard.say("No rollout history found.")
                continue
            }
            let width = max(8, revisions.map { "\($0.number)".count }.max() ?? 0) + 2
            func line(_ first: String, _ second: String) -> String {
                first + String(repeating: " ", count: width - first.count) + second
            }
            Standard.say(
                [line("REVISION", "CHANGE-CAUSE")]
                    + revisions.map { line("\($0.number)", $0.cause ?? "<none>") } + [""])
        }
    }

    private func show(_ revision: Rollout.Revision?, _ place: ObjectPlace) throws {
        guard let revision else {
            throw CommandFailure("unable to find the specified revision")
        }
        Standard.say([
            "\(place.printed) with revision #\(revision.number)",
            ObjectDescription.text(ofPodTemplate: revision.ownTemplate),
        ])
    }
}

/// `keelson rollout undo`.
struct RolloutUndoCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "undo", abstract: "Roll back to an earlier revision.",
        discussion: "keelson rollout undo deployment/web")
    @OptionGroup var workloads: WorkloadOptions
    @Option(help: "Revision to roll back to; 0 for the previous one.") var toRevision = 0
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        for place in try workloads.places(session, verb: "undo") {
            session.attempt { try undo(place, session) }
        }
    }

    private func undo(_ place: ObjectPlace, _ session: Session) throws {
        guard place.kind.kind != ModelRollouts.kind else {
            return try ModelRollouts.undo(place, to: toRevision, change, session)
        }
        let object = try session.get(place)
        guard object["spec"]["paused"] != true else {
            throw CommandFailure(
                "you cannot rollback a paused deployment; resume it first with 'keelson rollout"
                    + " resume' and try again")
        }
        let revisions = try Rollout.revisions(of: object, place, session)
        guard toRevision >= 0, revisions.count > (toRevision == 0 ? 1 : 0) else {
            throw CommandFailure(
                place.kind.traits.rolloutHistory == .replicaSets
                    ? "no rollout history found for deployment \(GoText.quoted(place.name))"
                    : "no last revision to roll back to")
        }
        let wanted = toRevision == 0
            ? revisions[revisions.count - 2] : revisions.first { $0.number == toRevision }
        guard let wanted else {
            throw CommandFailure("unable to find specified revision \(toRevision) in history")
        }
        guard wanted.template != Rollout.bare(object["spec"]["template"]) else {
            return Standard.say(
                "\(place.printed) skipped rollback (current template already matches revision"
                    + " \(wanted.number))")
        }
        var steps: [JSON] = [["op": "replace", "path": "/spec/template", "value": wanted.template]]
        if place.kind.traits.rolloutHistory == .replicaSets {
            let annotations = Rollout.annotations(of: object, at: wanted)
            steps.append(["op": "add", "path": "/metadata/annotations", "value": annotations])
        }
        let outcome = try change.patch(place, .array(steps), type: .json, verb: "rollout", session)
        try change.say("rolled back", place, outcome, session)
    }
}

/// `keelson rollout restart`.
struct RolloutRestartCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "restart", abstract: "Restart a workload with a rolling update.",
        discussion: "keelson rollout restart deployment/web")
    @OptionGroup var workloads: WorkloadOptions
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        for place in try workloads.places(session, verb: "restart") {
            session.attempt {
                guard place.kind.kind != ModelRollouts.kind else {
                    return try ModelRollouts.restart(place, change, session)
                }
                let spec = try session.get(place)["spec"]
                guard spec["paused"] != true else {
                    throw CommandFailure(
                        "deployments.apps \(GoText.quoted(place.name)) can't restart paused deployment (run rollout resume first)")
                }
                let mark = "kubectl.kubernetes.io/restartedAt"
                var time: JSON { .string(Timestamp.text(seconds: Standard.nowSeconds)) }
                // With the time of the restart before, nothing would be replaced.
                if spec["template"]["metadata"]["annotations"][mark] == time {
                    Standard.pause(.seconds(1))
                }
                try Rollout.change(
                    place, ["template": ["metadata": ["annotations": [mark: time]]]],
                    said: "restarted", change, session)
            }
        }
    }
}

/// `keelson rollout pause`.
struct RolloutPauseCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "pause", abstract: "Pause a rollout.",
        discussion: "keelson rollout pause deployment/web")
    @OptionGroup var workloads: WorkloadOptions
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        for place in try workloads.places(session, verb: "pause") {
            session.attempt {
                guard try session.get(place)["spec"]["paused"] != true else {
                    throw CommandFailure("\(place.printedQuoted) is already paused")
                }
                try Rollout.change(place, ["paused": true], said: "paused", change, session)
            }
        }
    }
}

/// `keelson rollout resume`.
struct RolloutResumeCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume", abstract: "Resume a paused rollout.",
        discussion: "keelson rollout resume deployment/web")
    @OptionGroup var workloads: WorkloadOptions
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        for place in try workloads.places(session, verb: "resume") {
            session.attempt {
                guard try session.get(place)["spec"]["paused"] == true else {
                    throw CommandFailure("\(place.printedQuoted) is not paused")
                }
                try Rollout.change(place, ["paused": .null], said: "resumed", change, session)
            }
        }
    }
}

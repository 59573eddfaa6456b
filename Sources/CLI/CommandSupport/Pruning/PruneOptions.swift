package import ArgumentParser
internal import ClusterAccess
internal import HostSystem
internal import ResourceModel
package import SyncPlanning

/// The flags by which objects go that files say no more.
package struct PruneOptions: ParsableArguments {
    @Flag(help: "Include previously applied objects that are no longer in the manifests; apply deletes them.")
    package var prune = false
    @Option(
        help: "With --prune: the ApplySet's parent, such as web or configmap/web.")
    package var applyset: String?
    @Option(
        name: [.customShort("l", allowingJoined: true), .long],
        help: "Label selector, such as app=web.")
    package var selector: String?
    @Flag(help: "With --prune: consider all objects.") package var all = false
    @Option(help: "With --prune: consider this kind, such as core/v1/ConfigMap.")
    var pruneAllowlist: [String] = []

    /// Whether files may bring the kinds of their objects with them. The record of a set must not
    /// name a kind that may never come: the set's objects could not be looked for any more.
    package var allowsNewKinds: Bool { applyset == nil }

    package init() {}

    /// The objects that are meant, and what goes if they are all.
    package func plan(_ objects: [ManifestObject], _ session: Session) throws -> (
        objects: [ManifestObject], pruning: Pruning
    ) {
        let labels = SelectorOptions.terms(ClusterOptions.plain(selector))
        try check(labels)
        let declared: [ObjectPlace] = objects.map(\.place)
        if let applyset {
            let set = try ApplySet(ClusterOptions.plain(applyset) ?? "", session)
            let members = try objects.map(set.labelled)
            return (members, Pruning(candidates: .set(set), declared: declared + [set.parent], session: session))
        }
        let wanted = try LabelSelector(parsing: labels)
        let objects = objects.filter { wanted.matches($0.value["metadata"]["labels"]) }
        guard !objects.isEmpty else { throw CommandFailure("no objects passed to apply") }
        guard prune else { return (objects, Pruning(candidates: .none, declared: declared, session: session)) }
        let list = try AllowList(pruneAllowlist, labels: labels, session)
        return (objects, Pruning(candidates: .list(list), declared: declared, session: session))
    }

    private func check(_ labels: String) throws {
        guard applyset == nil else {
            guard prune else { throw CommandFailure("--applyset requires --prune") }
            let others = [
                ("all", all), ("selector", !labels.isEmpty),
                ("prune-allowlist", !pruneAllowlist.isEmpty),
            ]
            if let other = others.first(where: \.1) {
                throw CommandFailure("--\(other.0) is incompatible with --applyset")
            }
            return
        }
        guard prune || !all, prune || pruneAllowlist.isEmpty else {
            throw CommandFailure("--all and --prune-allowlist only work with --prune")
        }
        guard !all || labels.isEmpty else {
            throw CommandFailure("cannot set --all and --selector at the same time")
        }
        guard !prune || all || !labels.isEmpty else {
            throw CommandFailure(
                "all resources selected for prune without explicitly passing --all. To prune all"
                    + " resources, pass the --all flag. If you did not mean to prune all resources,"
                    + " specify a label selector")
        }
    }
}

/// Which objects go once others have been applied.
package struct Pruning {
    enum Candidates {
        case none
        case set(ApplySet)
        case list(AllowList)
    }

    let candidates: Candidates
    /// What must survive: all objects of the manifests, selected or not, and an ApplySet's parent.
    let declared: [ObjectPlace]
    let session: Session

    /// To be called before anything is applied: what is applied now must be found next time,
    /// whatever happens.
    package func begin(_ objects: [ManifestObject], _ dryRun: DryRun) throws {
        guard case .set(let set) = candidates else { return }
        try set.record(objects.map(\.place), andBefore: true, dryRun)
    }

    /// What was applied before and is not among objects any more.
    package func plan(beside objects: [ManifestObject]) throws -> PrunePlan {
        let found: [JSON]
        switch candidates {
        case .none: found = []
        case .set(let set): found = try set.members()
        case .list(let list): found = try list.objects(beside: objects)
        }
        let live = try found.compactMap { object -> (place: ObjectPlace, object: JSON)? in
            let kind = try session.directory.kind(
                apiVersion: object["apiVersion"].stringValue ?? "",
                kind: object["kind"].stringValue ?? "")
            let place = kind.map {
                ObjectPlace($0, namespace: object.objectNamespace, name: object.objectName)
            }
            return place.map { ($0, object) }
        }
        return try PrunePlan(live: live, applied: objects.map(\.place), declared: declared, session)
    }

    /// Deletes what goes, says so, and notes down what is left.
    package func finish(_ objects: [ManifestObject], _ change: ChangeOptions) throws {
        let plan: PrunePlan = try plan(beside: objects)
        for (place, reason) in plan.kept {
            Standard.complain("Warning: \(place.printed) is not pruned: \(reason)")
        }
        for (place, object) in plan.deleted {
            let uid = object["metadata"]["uid"].stringValue
            session.attempt {
                if change.dryRun != .client { try delete(place, uid, change.dryRun) }
                try change.say("pruned", place, object, session)
            }
        }
        // What could not be deleted must be found next time.
        guard session.failureCount == 0, case .set(let set) = candidates else { return }
        try set.record(objects.map(\.place) + plan.kept.map(\.place), andBefore: false, change.dryRun)
    }

    /// - Parameter uid: of the object that was found: what has taken its place since is another's.
    private func delete(_ place: ObjectPlace, _ uid: String?, _ dryRun: DryRun) throws {
        var options: JSON = [
            "apiVersion": "v1", "kind": "DeleteOptions", "propagationPolicy": "Background",
        ]
        if let uid { options["preconditions"] = ["uid": .string(uid)] }
        if dryRun == .server { options["dryRun"] = ["All"] }
        var request = ClusterClient.Request("DELETE", try place.path())
        request.body = options.encoded
        do {
            try session.client.json(request)
        } catch let failure as APIFailure where failure.reason == .notFound {
            // Somebody else was faster.
        }
    }
}

extension ObjectPlace {
    /// The same for all versions of a kind.
    package var member: MemberID { MemberID(kind.groupKind, namespace, name) }
}

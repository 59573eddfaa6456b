internal import ClusterAccess
package import ResourceModel

/// What the commands about roll-outs share.
package enum Rollout {
    private static let hashLabel = "pod-template-hash"
    private static let causeAnnotation = "kubernetes.io/change-cause"

    /// What a workload once rolled out.
    package struct Revision {
        package var number: Int
        package var cause: String?
        /// What its pods were made of; of a deployment with the cause among the annotations.
        package var ownTemplate: JSON
        /// Without the label that tells one from the other.
        package var template: JSON
        /// Of the replica set or ControllerRevision.
        package var annotations: JSON?
    }

    /// The revisions of a workload, the oldest first, as the replica sets of a deployment keep them
    /// and the ControllerRevisions of others.
    package static func revisions(
        of object: JSON, _ place: ObjectPlace, _ session: Session
    ) throws -> [Revision] {
        let isDeployment = place.kind.traits.rolloutHistory == .replicaSets
        let labels = try LabelSelector(object: object["spec"]["selector"] ?? .emptyObject)
        let kind = try session.directory.kind(
            named: isDeployment ? "replicasets.apps" : "controllerrevisions.apps")
        let uid = object["metadata"]["uid"]
        let keepers = try session.list(
            kind, namespace: place.namespace, labels: labels.description
        ).items.filter { keeper in
            keeper["metadata"]["ownerReferences"].arrayValue?.contains { $0["uid"] == uid } == true
        }
        return keepers.compactMap { keeper -> Revision? in
            let annotations = keeper["metadata"]["annotations"]
            let text = annotations["deployment.kubernetes.io/revision"].stringValue
            let number = isDeployment
                ? text.flatMap { Int($0) } : keeper["revision"].integerValue.map { Int($0) }
            guard let number else { return nil }
            let cause = annotations[causeAnnotation].stringValue
            let source = isDeployment ? keeper : keeper["data"] ?? .emptyObject
            var template = source["spec"]["template"] ?? .emptyObject
            template["$patch"] = nil
            var own = template
            if let cause, isDeployment {
                own["metadata", default: .emptyObject]["annotations", default: .emptyObject][
                    causeAnnotation] = .string(cause)
            }
            return Revision(
                number: number, cause: cause, ownTemplate: own, template: bare(template),
                annotations: annotations)
        }.sorted { $0.number < $1.number }
    }

    /// The annotations of a deployment that goes back: the revision's, its cause among them, but
    /// for the deployment's own bookkeeping.
    package static func annotations(of deployment: JSON, at revision: Revision) -> JSON {
        func isOwn(_ member: JSONObject.Member) -> Bool {
            member.name == ClientSideApply.annotation
                || member.name.hasPrefix("deployment.kubernetes.io/")
        }
        let now = deployment["metadata"]["annotations"].objectValue?.members ?? []
        let then = revision.annotations.objectValue?.members ?? []
        return .object(JSONObject(uniqueMembers: now.filter(isOwn) + then.filter { !isOwn($0) }))
    }

    /// A template as a deployment has it.
    package static func bare(_ template: JSON?) -> JSON {
        var template = template ?? .emptyObject
        if template["metadata"]["labels"] != nil {
            template["metadata"]["labels"][hashLabel] = nil
        }
        return template
    }

    /// Patches the spec of an object and says so.
    package static func change(
        _ place: ObjectPlace, _ spec: JSON, said: String, _ change: ChangeOptions,
        _ session: Session
    ) throws {
        guard place.kind.kind != ModelRollouts.kind else {
            throw CommandFailure("\(place.printed) cannot be \(said); set canaryTrafficPercent to hold a rollout")
        }
        let outcome = try change.patch(
            place, ["spec": spec], type: .strategic, verb: "rollout", session)
        try change.say(said, place, outcome, session)
    }
}

extension ObjectPlace {
    /// `deployments.apps "web"`.
    package var printedQuoted: String { "\(kind.printedResource) \(GoText.quoted(name))" }
}

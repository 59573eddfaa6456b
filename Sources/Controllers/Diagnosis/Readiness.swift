internal import Objects
package import ResourceModel

/// Whether objects are as they are to be.
package enum Readiness {
    /// How far a roll-out is.
    package enum Progress: Equatable, Sendable {
        /// In kubectl's words.
        case waiting(String)
        case done(String)
        case failed(String)
        /// Kinds that roll nothing out are always as they are to be.
        case none
    }

    package static func progress(_ object: JSON, readiness: KindTraits.Readiness) -> Progress {
        switch object["kind"].stringValue {
        case "Deployment": deployment(object)
        case "StatefulSet": statefulSet(object)
        case "DaemonSet": daemonSet(object)
        case "Pod": pod(object)
        case "Job": job(object)
        default:
            if case .condition(let type) = readiness {
                condition(object, type)
            } else {
                .none
            }
        }
    }

    /// Whether a stateful set or daemon set replaces only those pods that somebody deletes.
    package static func updatesOnDelete(_ object: JSON) -> Bool {
        object["spec"]["updateStrategy"]["type"] == "OnDelete"
    }

    /// Whether a condition of an object has a status, and the object is observed as it is.
    package static func hasCondition(_ object: JSON, _ type: String, _ status: String) -> Bool {
        let found = Conditions(of: object).list.first {
            $0["type"].stringValue?.lowercased() == type.lowercased()
        }
        guard found["status"].stringValue?.lowercased() == status.lowercased() else { return false }
        guard let generation = object["metadata"]["generation"].integerValue,
            let observed = found["observedGeneration"].integerValue
                ?? object["status"]["observedGeneration"].integerValue
        else { return true }
        return observed >= generation
    }

    private static func condition(_ object: JSON, _ type: String) -> Progress {
        let name = (object["kind"].stringValue ?? "").lowercased() + "/" + Resource(object).name
        return hasCondition(object, type, "True")
            ? .done("\(name) is ready") : .waiting("Waiting for \(name) to be ready...")
    }

    /// A pod that has ended does not become ready any more.
    private static func pod(_ object: JSON) -> Progress {
        switch object["status"]["phase"].stringValue {
        case "Succeeded": .done("pod/\(Resource(object).name) has ended")
        case "Failed": .failed("pod/\(Resource(object).name) has failed")
        default: condition(object, "Ready")
        }
    }

    private static func job(_ object: JSON) -> Progress {
        guard hasCondition(object, "Failed", "True") else { return condition(object, "Complete") }
        let reason = Conditions(of: object)["Failed"]["message"].stringValue ?? ""
        return .failed("job/\(Resource(object).name) has failed: \(reason)")
    }

    private static func number(_ object: JSON, _ path: String) -> Int64 {
        object.value(at: path).integerValue ?? 0
    }

    private static func isObserved(_ object: JSON) -> Bool {
        number(object, "metadata.generation") <= number(object, "status.observedGeneration")
    }

    private static func deployment(_ object: JSON) -> Progress {
        let name = GoText.quoted(Resource(object).name)
        guard isObserved(object) else {
            return .waiting("Waiting for deployment spec update to be observed...")
        }
        if Conditions(of: object)["Progressing"]["reason"] == "ProgressDeadlineExceeded" {
            return .failed("deployment \(name) exceeded its progress deadline")
        }
        let updated = number(object, "status.updatedReplicas")
        let replicas = number(object, "status.replicas")
        let available = number(object, "status.availableReplicas")
        let desired = object["spec"]["replicas"].integerValue ?? 1
        let start = "Waiting for deployment \(name) rollout to finish:"
        if updated < desired {
            return .waiting(
                "\(start) \(updated) out of \(desired) new replicas have been updated...")
        }
        if replicas > updated {
            return .waiting(
                "\(start) \(replicas - updated) old replicas are pending termination...")
        }
        if available < updated {
            return .waiting("\(start) \(available) of \(updated) updated replicas are available...")
        }
        return .done("deployment \(name) successfully rolled out")
    }

    private static func daemonSet(_ object: JSON) -> Progress {
        let name = GoText.quoted(Resource(object).name)
        guard isObserved(object) else {
            return .waiting("Waiting for daemon set spec update to be observed...")
        }
        let desired = number(object, "status.desiredNumberScheduled")
        let updated = number(object, "status.updatedNumberScheduled")
        let available = number(object, "status.numberAvailable")
        if updatesOnDelete(object) {
            return available < desired
                ? .waiting("Waiting for \(desired - available) pods to be ready...")
                : .done("daemonset/\(Resource(object).name) is ready")
        }
        let start = "Waiting for daemon set \(name) rollout to finish:"
        if updated < desired {
            return .waiting("\(start) \(updated) out of \(desired) new pods have been updated...")
        }
        if available < desired {
            return .waiting("\(start) \(available) of \(desired) updated pods are available...")
        }
        return .done("daemon set \(name) successfully rolled out")
    }

    private static func statefulSet(_ object: JSON) -> Progress {
        guard isObserved(object) else {
            return .waiting("Waiting for statefulset spec update to be observed...")
        }
        let desired = object["spec"]["replicas"].integerValue ?? 1
        let ready = number(object, "status.readyReplicas")
        if ready < desired { return .waiting("Waiting for \(desired - ready) pods to be ready...") }
        if updatesOnDelete(object) { return .done("statefulset/\(Resource(object).name) is ready") }
        let partition = number(object, "spec.updateStrategy.rollingUpdate.partition")
        let updated = number(object, "status.updatedReplicas")
        if partition > 0 {
            guard updated < desired - partition else {
                return .done(
                    "partitioned roll out complete: \(updated) new pods have been updated...")
            }
            return .waiting(
                "Waiting for partitioned roll out to finish: \(updated) out of "
                    + "\(desired - partition) new pods have been updated...")
        }
        let update = object["status"]["updateRevision"].stringValue ?? ""
        guard update == object["status"]["currentRevision"].stringValue ?? "" else {
            return .waiting(
                "waiting for statefulset rolling update to complete \(updated) pods at revision"
                    + " \(update)...")
        }
        return .done(
            "statefulset rolling update complete \(number(object, "status.currentReplicas")) pods"
                + " at revision \(object["status"]["currentRevision"].stringValue ?? "")...")
    }
}

internal import ModelKinds
internal import Planning
internal import ResourceModel

/// Every revision that takes traffic keeps the deployment's present contract. One that has run before still has the
/// ConfigMap of that time, which is brought up to date before its pods start.
extension ModelRollout {
    var servingContract: ModelsV1alpha1.ModelContract {
        stable.flatMap(environment(of:))?.contract ?? .absent
    }

    /// The status still has it if someone has deleted the stable revision's ConfigMap.
    var presentContract: ModelsV1alpha1.ModelContract {
        servingContract.isAbsent ? deployment.status.contract : servingContract
    }

    var presentContractHash: String { ChildNames.hash(presentContract.json, collisions: 0) }

    /// `spec.contract` changes the contract only when it is edited, since an undo may have added inputs to what it states.
    var requiredContract: ModelsV1alpha1.ModelContract {
        let stated: ModelsV1alpha1.ModelContract = deployment.spec.contract
        let before: JSON? = deployment.history(in: observed).first { $0.name == stable }?.model.spec
            .contract.json
        let isEdited: Bool = !stated.isAbsent && stated.json != before
        return isEdited || presentContract.isAbsent ? stated : presentContract
    }

    /// `spec.rollback` stays after an undo. It is over once a later revision has served.
    func isUndo(to name: String) -> Bool {
        let rollback: ModelsV1alpha1.ModelRollback = deployment.spec.rollback
        guard rollback.to == name else { return false }
        let order: [String] = deployment.history(in: observed).map(\.name)
        guard let undone = order.firstIndex(of: rollback.from) else { return rollback.from.isEmpty }
        return stable == name || !order[(undone + 1)...].contains { $0 == stable }
    }

    /// - Returns: whether a ConfigMap is being changed, after which the deployment is planned again.
    mutating func updateReturningRevisions() -> Bool {
        guard let stable else { return false }
        if let name = fallback?.revision, name != targetName || isRefused(name), adapt(name) {
            return true
        }
        guard case .success(let revision) = target, revision.name != stable,
            !isRefused(revision.name), let old = environment(of: revision.name),
            revisions[revision.name] == nil || progress?.revision != revision.name
        else { return false }
        if isUndo(to: revision.name), old.lock != nil { return adapt(revision.name) }
        let hasOtherBaseline: Bool =
            revisionToCompare(with: revision.name) != nil
            && (old.comparedRevision != stable || hasOtherTolerance(revision.name))
        let hasOtherContract: Bool =
            !servingContract.isAbsent && old.presentContractHash != presentContractHash
        guard hasOtherBaseline || hasOtherContract else { return false }
        if stopPods(of: revision.name) { return true }
        let new: RevisionEnvironment = newEnvironment(of: revision, previousLock: old.lock)
        plan.append(.patch(old.reference, old.patch(becoming: new)))
        return true
    }

    private func isRefused(_ name: String) -> Bool {
        isBlocked && lastFailure.modelRevisionName == name
    }

    private mutating func adapt(_ name: String) -> Bool {
        guard name != stable, let old = environment(of: name), old.lock != nil else { return false }
        let contract: ModelsV1alpha1.ModelContract = old.contract.adapted(
            to: presentContract, schema: old.schema)
        guard contract.json != old.contract.json else { return false }
        if !stopPods(of: name) {
            plan.append(.patch(old.reference, old.patch(adaptedTo: contract)))
        }
        return true
    }

    /// A pod reads its ConfigMap only when it starts.
    /// - Returns: whether one still runs.
    private mutating func stopPods(of name: String) -> Bool {
        guard let present = revisions[name],
            present.replicas > 0 || pods(of: name).contains(where: { $0.isActive })
        else { return false }
        scale(name, to: 0)
        return true
    }

    /// An undo, a fallback and `--no-check` go ahead even if clients must change.
    mutating func tellOfChangedContract() {
        guard let stable, stable != deployment.latestReadyRevision else { return }
        let breaches: [String] = servingContract.breaches(of: deployment.status.contract)
        guard !breaches.isEmpty else { return }
        tell(
            .warning, "ContractChanged",
            "Revision \(stable) changes the contract with clients: "
                + breaches.prefix(10).joined(separator: "; "))
    }
}

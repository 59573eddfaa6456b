internal import Objects
internal import ResourceModel

/// PersistentVolumeClaims that get no volume, have lost it, or are being deleted while in use.
extension Analyzer {
    func checkClaims() {
        for claim in snapshot.all(PersistentVolumeClaim.self) {
            let id = ObjectID(claim)
            if claim.isTerminating {
                guard age(claim.metadata.deletionTimestamp) > Grace.readiness else { continue }
                report(
                    Finding(
                        id, .stuckTerminating,
                        "is being deleted, so no new pod can use it; it waits for "
                            + claim.finalizers.joined(separator: ", ")))
            } else if claim.status.phase == "Lost" {
                report(
                    Finding(
                        id, .volumeLost, "has lost its PersistentVolume `\(claim.spec.volumeName)`"
                    ))
            } else if claim.status.phase != "Bound" {
                checkPending(claim)
            } else if let node = claim.annotation("volume.kubernetes.io/selected-node"),
                isMissing(ObjectID("Node", "", node)), !graph.impact(of: id).affected.isEmpty
            {
                checkNode(ofClaim: id)
            }
        }
    }

    /// Reports a claim whose volume is tied to a node that the cluster no longer has.
    func checkNode(ofClaim id: ObjectID) {
        guard let nodes = snapshot.lists["Node"],
            let claim = object(id).map({ PersistentVolumeClaim($0.json) }),
            claim.status.phase == "Bound",
            let volume = object(ObjectID("PersistentVolume", "", claim.spec.volumeName)),
            let terms = PersistentVolume(volume.json).spec.nodeAffinity?.required?
                .nodeSelectorTerms,
            terms.count == 1,
            let host = terms[0].matchExpressions.first(where: {
                $0.key == "kubernetes.io/hostname" && $0.operator == "In" && $0.values.count == 1
            }),
            !nodes.contains(where: { $0.labels[host.key].stringValue == host.values[0] })
        else { return }
        var finding = Finding(
            id, .nodeMissing, "its volume is on node \(host.values[0]), which does not exist")
        if !snapshot.isStockKubernetes,
            PersistentVolume(volume.json).spec.local?.path
                == LocalStorage.path(ofVolume: volume.name)
        {
            finding.message +=
                ". Restart Keelson on that machine, with a new join token if it is refused. If the "
                + "machine is lost, delete the claim and its pod to start empty, or restore the "
                + "volume if it has a backup: keelson volume move \(claim.name)\(id.namespaceFlag)"
        }
        // Restoring the Node would not bring its machine back.
        finding.suspects = []
        report(finding)
    }

    private func checkPending(_ claim: PersistentVolumeClaim) {
        let id = ObjectID(claim)
        let users: [ObjectID] = graph.impact(of: id).affected
        let suspects: [Suspect] = users.prefix(1).map { Suspect($0, ["volumes"]) }
        let className: String = claim.spec.storageClassName ?? ""
        let volumeName: String = claim.spec.volumeName
        let needed: ObjectID =
            volumeName.isEmpty
            ? ObjectID("StorageClass", "", className) : ObjectID("PersistentVolume", "", volumeName)
        var storageClass: StorageClass?
        if !needed.name.isEmpty {
            let names: [String] = objects(needed.kind, in: "").map(\.name)
            let found: Resource? = require(needed, for: id, fields: ["spec"]) {
                // A static volume binds without a class object.
                $0.mayBeTransient = true
                $0.suspects += suspects
                if let cause = self.disabledMessage(of: .localStorage) { $0.evidence.append(cause) }
                if !names.isEmpty {
                    $0.evidence.append("the cluster has " + names.joined(separator: ", "))
                }
            }
            if volumeName.isEmpty { storageClass = found.map { StorageClass($0.json) } }
        }
        let warning: String? = lastEvent(of: claim)?.message
        // A claim that waits for its first consumer is not at fault until a node is chosen.
        let mayAwaitPod: Bool =
            volumeName.isEmpty && !className.isEmpty
            && storageClass?.volumeBindingMode != "Immediate"
            && claim.annotation("volume.kubernetes.io/selected-node") == nil
        guard
            warning == nil
                ? !mayAwaitPod && age(claim.creation) > Grace.readiness
                : age(claim.creation) >= Grace.scheduling
        else { return }
        let cause: String =
            storageClass.map { "the provisioner `\($0.provisioner)` has made no volume" }
            ?? (className.isEmpty
                ? "it has no StorageClass, and no PersistentVolume fits"
                : "no PersistentVolume fits")
        var finding = Finding(id, .claimPending, "is not bound: " + (warning ?? cause))
        finding.explainedBy = [needed]
        if storageClass == nil, let cause = disabledMessage(of: .localStorage) {
            finding.evidence.append(cause)
        }
        finding.suspects += suspects
        report(finding)
    }
}

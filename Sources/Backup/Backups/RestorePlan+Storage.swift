internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Claims and volumes that go back. They are bound if each names the other, the volume by uid.
extension RestorePlan {
    /// A step of a claim or a volume as it has to be for the two to find each other, with a note
    /// where a claim will not have the data of then.
    /// - Parameter isNew: whether nothing is in its place.
    func withStorage(_ step: RestoreStep, saved: Bytes, isNew: Bool) async throws -> RestoreStep {
        let rank = RestoreRank(step.name)
        // What is no object has no storage.
        guard rank == .claims || rank == .volumes, let object = try? JSON(parsing: step.value)
        else { return step }
        if rank == .volumes { return isNew ? try await fit(volume: object, step) : step }
        // The same holds of what was saved.
        let before = try? JSON(parsing: saved)
        guard let then = before["spec"]["volumeName"].stringValue, !then.isEmpty else {
            return step
        }
        if isNew { return try await fit(claim: object, to: then, step) }
        let now = object["spec"]["volumeName"].stringValue ?? ""
        guard now != then else { return step }
        var step = step
        step.note = (now.isEmpty ? "it stays unbound" : "it keeps the volume \(now)")
            + ": in the backup it has \(then)"
        return step
    }

    /// A store has no discovery, so the sources of volume populators are left as they are.
    func dropLostSource(_ step: inout RestoreStep) async throws {
        let kinds: [String: String] = [
            "PersistentVolumeClaim": ObjectName.claims, "VolumeSnapshot": "volumesnapshots.snapshot.storage.k8s.io",
        ]
        guard let source = step.dataSource, let kind = kinds[source.kind] else { return }
        let key: String = ObjectName(kind: kind, namespace: source.namespace, name: source.name).key
        guard !goesBack(KeyRange(key: Bytes(key.utf8))), try await client.object(at: key) == nil else { return }
        try step.dropDataSource()
    }

    /// A claim that was made anew and asks for this volume has another uid than the volume knows.
    private func fit(volume: JSON, _ step: RestoreStep) async throws -> RestoreStep {
        let reference = volume["spec"]["claimRef"]
        guard let namespace = reference["namespace"].stringValue,
            let name = reference["name"].stringValue,
            let claim = try await client.object(
                at: "\(ObjectName.root)core/persistentvolumeclaims/\(namespace)/\(name)"),
            claim["spec"]["volumeName"].stringValue == step.name.name
        else { return reserved(volume, step) }
        var (volume, step) = (volume, step)
        volume["spec"]["claimRef"]["uid"] = claim["metadata"]["uid"]
        step.value = volume.encoded
        return step
    }

    /// An external provisioner deletes the data of a volume that is Released, as this one would be
    /// until its claim is back. Without the claim's uid it is only reserved for that name.
    private func reserved(_ volume: JSON, _ step: RestoreStep) -> RestoreStep {
        let provisioner = volume["metadata"]["annotations"]["pv.kubernetes.io/provisioned-by"]
        guard let provisioner, provisioner != .string(LocalStorage.provisioner),
            volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete",
            volume["status"]["phase"] == "Bound"
        else { return step }
        var (volume, step) = (volume, step)
        volume["spec"]["claimRef"]?["uid"] = nil
        step.value = volume.encoded
        return step
    }

    private func fit(claim: JSON, to name: String, _ step: RestoreStep) async throws -> RestoreStep
    {
        var (claim, step) = (claim, step)
        let key = "\(ObjectName.root)core/persistentvolumes/\(name)"
        let volume = try await client.object(at: key)
        let reference = volume["spec"]["claimRef"]
        let holder = ["namespace", "name"].map { reference[$0].stringValue ?? "" }
        if volume == nil || volume["metadata"]["deletionTimestamp"] != nil {
            if goesBack(KeyRange(key: Bytes(key.utf8))) { return step }
            guard claim["metadata"]["uid"].stringValue.map({ "pvc-" + $0 }) == name else {
                step.note = "its volume is gone: restore persistentvolumes/\(name)"
                return step
            }
            // The volume that was made for it went with it. Bound to that, the claim would be lost
            // for ever: it comes back unbound, and gets a new one.
            claim["spec"]["volumeName"] = nil
            claim["status"] = ["phase": "Pending"]
            step.value = claim.encoded
            step.note = "its volume is gone: it gets an empty one"
        } else if reference != nil, holder != [step.name.namespace ?? "", step.name.name] {
            step.note = "its volume \(name) is now bound to \(holder.joined(separator: "/"))"
        } else if let uid = reference["uid"].stringValue, !uid.isEmpty,
            uid != claim["metadata"]["uid"].stringValue
        {
            // A later claim of this name had it, and is gone too. This one takes its place, as it
            // would if that were still there.
            claim["metadata"]["uid"] = .string(uid)
            step.value = claim.encoded
        }
        return step
    }
}

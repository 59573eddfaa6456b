internal import Objects
internal import ResourceModel

/// Claims and volumes. They are bound if each names the other, and the volume names the claim's UID or none.
extension RestorePlanner {
    func fitStorage(
        of object: inout JSON, _ step: inout RestoreStep, saved: JSON, over present: JSON?,
        _ live: LiveObjects
    ) throws {
        if step.name.kind == "persistentvolumes", present == nil {
            object = try reserved(PersistentVolume(object), step.name, live).json
        }
        guard step.name.kind == ObjectName.claims else { return }
        var claim = PersistentVolumeClaim(object)
        let volume: String = PersistentVolumeClaim(saved).spec.volumeName
        if present == nil {
            try dropLostSource(of: &claim, &step, live)
            if !volume.isEmpty {
                try bind(
                    &claim, to: ObjectName(kind: "persistentvolumes", name: volume), &step, live)
            }
        } else if case let now = claim.spec.volumeName, !volume.isEmpty, now != volume {
            step.note =
                (now.isEmpty ? "it stays unbound" : "it keeps the volume \(now)")
                + ": in the backup it has \(volume)"
        }
        if target == .store {
            ClaimOrigin.mark(&claim, saved: PersistentVolumeClaim(saved), over: present, selection)
        }
        object = claim.json
    }

    /// An external provisioner deletes the data of a volume that is Released, as it would be with the UID of a missing claim.
    private func reserved(_ saved: PersistentVolume, _ name: ObjectName, _ live: LiveObjects) throws
        -> PersistentVolume
    {
        guard var holder: CoreV1.ObjectReference = saved.spec.claimRef else { return saved }
        if target == .api {
            holder[optional: \.uid] = nil
            holder[optional: \.resourceVersion] = nil
        } else if let claim = try live.object(
            ObjectName(kind: ObjectName.claims, namespace: holder.namespace, name: holder.name)),
            PersistentVolumeClaim(claim).spec.volumeName == name.name
        {
            holder.uid = Resource(claim).uid
        } else if ![nil, LocalStorage.provisioner].contains(
            saved.annotation("pv.kubernetes.io/provisioned-by")),
            saved.spec.persistentVolumeReclaimPolicy == "Delete", saved.status.phase == "Bound"
        {
            holder[optional: \.uid] = nil
        }
        var volume: PersistentVolume = saved
        volume.spec.claimRef = holder
        return volume
    }

    private func bind(
        _ claim: inout PersistentVolumeClaim, to name: ObjectName, _ step: inout RestoreStep,
        _ live: LiveObjects
    ) throws {
        if target == .api {
            step.note =
                portability == nil
                ? "without its data: see keelson restore --overwrite-volumes"
                : "it gets an empty volume"
        }
        guard try live.permits(.object(name)) else {
            return step.caveats.append("only an administrator binds a retained volume")
        }
        guard let volume = try expected(name, live).map(PersistentVolume.init),
            !volume.isTerminating
        else {
            guard target == .store, !goesBack(name) else { return }
            step.note = "its volume is gone: restore persistentvolumes/\(name.name)"
            guard name.name == "pvc-" + claim.uid else { return }
            // The volume was provisioned for it. Bound to that, the claim would be lost for ever.
            claim.spec[optional: \.volumeName] = nil
            claim.status = .with { $0.phase = "Pending" }
            step.note = "its volume is gone: it gets an empty one"
            return
        }
        let holder: CoreV1.ObjectReference = volume.spec.claimRef ?? .absent
        guard
            holder.isAbsent
                || holder.namespace == step.name.namespace && holder.name == step.name.name
        else {
            step.note = "its volume \(name.name) is now bound to \(holder.namespace)/\(holder.name)"
            return
        }
        switch target {
        case .store:
            // A later claim of this name may have had it. This one takes its place.
            if !holder.uid.isEmpty { claim.metadata.uid = holder.uid }
        case .api:
            guard volume.spec.persistentVolumeReclaimPolicy == "Retain" else { return }
            if created[name] == nil, !holder.uid.isEmpty { step.releasedVolume = name }
            claim.spec.volumeName = name.name
            claim.spec.storageClassName = volume.spec.storageClassName
            step.note = "bound again to its retained volume \(name.name)"
        }
        guard selection.filter.storageClasses[volume.spec.storageClassName] != nil else { return }
        claim.spec.storageClassName = volume.spec.storageClassName
        step.caveats.append(
            "its class is not mapped, because its volume \(name.name) still exists here")
    }

    /// A new claim would wait for ever for a snapshot or a claim that is gone.
    private func dropLostSource(
        of claim: inout PersistentVolumeClaim, _ step: inout RestoreStep, _ live: LiveObjects
    ) throws {
        guard
            let source = claim.spec.dataSourceRef ?? claim.spec.dataSource.map({ .init($0.json) }),
            !source.name.isEmpty
        else { return }
        let query: LiveObjects.Query = .referent(
            GroupName(source.kind, group: source.apiGroup ?? ""), name: source.name,
            namespace: source.namespace ?? step.name.namespace, uid: "")
        guard try live.permits(query), let (name, object) = try live[query].first, object.isNull,
            !goesBack(name)
        else { return }
        step.caveats.append("spec.dataSource is not restored: \(source.name) is gone")
        claim.spec.dataSource = nil
        claim.spec.dataSourceRef = nil
    }
}

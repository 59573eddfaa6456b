import ResourceModel

/// What the claims of a pod have to say about its node, in the words of Kubernetes' scheduler.
struct PodClaims {
    /// Why the pod can have no node yet, whichever it is; nil if it can.
    private(set) var obstacle: String?
    /// Claims that get their volumes when the node of the pod is known.
    private(set) var waiting: [VolumeClaim] = []
    private var volumes: [PersistentVolume] = []
    /// What each of the claims that wait may have; looked for once a node is asked for it.
    private lazy var freeVolumes: [[PersistentVolume]] = waiting.map { claim in
        observed.freeVolumes(for: claim)
    }
    /// The UIDs of the pods that have one of its ReadWriteOncePod claims.
    private var holders: Set<String> = []
    private let observed: Observed
    /// Whether placing the pod may leave no room for the volumes of the next one.
    private(set) var isScarce: Bool = false

    init(of pod: Pod, in observed: Observed) {
        self.observed = observed
        for reference in pod.claims where obstacle == nil {
            if let object = observed.object(reference) {
                let claim = VolumeClaim(object.json)
                obstacle = pod.objection(to: claim)
                noteHolders(of: claim)
                if obstacle == nil { add(claim) }
            } else if pod.ephemeralVolumes.contains(where: { pod.claimName(of: $0) == reference.name }) {
                obstacle = "waiting for ephemeral volume controller to create the "
                    + "persistentvolumeclaim \(GoText.quoted(reference.name))"
            } else {
                obstacle = "persistentvolumeclaim \(GoText.quoted(reference.name)) not found"
            }
        }
    }

    private mutating func noteHolders(of claim: VolumeClaim) {
        guard claim.accessModes.contains("ReadWriteOncePod") else { return }
        isScarce = true
        holders.formUnion(observed.pods(using: claim).filter { $0.nodeName != nil && !$0.isFinished }.map(\.uid))
    }

    private mutating func add(_ claim: VolumeClaim) {
        let name = GoText.quoted(claim.name)
        let volumeName = claim.volumeName ?? ""
        let volume = observed[.persistentVolume][ObjectKey("", volumeName)].map {
            PersistentVolume($0.json)
        }
        if claim.phase == "Lost" {
            obstacle = "persistentvolumeclaim \(name) bound to non-existent persistentvolume "
                + GoText.quoted(volumeName)
        } else if claim.isTerminating {
            obstacle = "persistentvolumeclaim \(name) is being deleted"
        } else if let volume, volume.isBound(to: claim) {
            volumes.append(volume)
        } else if volumeName.isEmpty, observed.storageClass(of: claim)?.waitsForPod ?? false {
            // A pod may have one claim in several places.
            if !waiting.contains(claim) { waiting.append(claim) }
        } else {
            obstacle = "pod has unbound immediate PersistentVolumeClaims"
        }
    }

    /// Whether every node does.
    var isEmpty: Bool { volumes.isEmpty && waiting.isEmpty }

    /// Why a node does not do; nil if it does.
    /// - Parameter victims: the UIDs of pods that a preemption would remove.
    mutating func problem(on node: Resource, without victims: Set<String> = []) -> String? {
        if !holders.isSubset(of: victims) {
            return "node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode"
        }
        if !volumes.allSatisfy({ $0.isReachable(from: node) }) {
            return "node(s) didn't match PersistentVolume's node affinity"
        }
        if !volumes.allSatisfy({ $0.isInZone(of: node) }) { return "node(s) had no available volume zone" }
        if !canServeAll(on: node) {
            let lacksRoom: Bool = waiting.contains { !observed.hasCapacity(for: $0, on: node) }
            return lacksRoom
                ? "node(s) did not have enough free storage"
                : "node(s) didn't find available persistent volumes to bind"
        }
        let drivers: [String] =
            volumes.compactMap { $0.csi?.driver } + waiting.compactMap { observed.storageClass(of: $0)?.provisioner }
        if let missing = drivers.first(where: { observed.awaitsDriver($0, on: node.name) }) {
            return "\(missing) CSI driver is not installed on the node"
        }
        return exceedsLimit(of: node, without: victims) ? "node(s) exceed max volume count" : nil
    }

    private mutating func exceedsLimit(of node: Resource, without victims: Set<String>) -> Bool {
        for (driver, limit) in observed.volumeLimits(of: node.name) {
            let own: Set<String> = Set(volumes.filter { $0.csi?.driver == driver }.map(\.name))
            let new: Int = waiting.count { observed.storageClass(of: $0)?.provisioner == driver }
            guard new + own.count > 0 else { continue }
            isScarce = true
            let claims = Set<ObjectReference>(
                observed[.pod].pods(on: node.name).filter { !$0.isFinished && !victims.contains($0.uid) }.flatMap(\.claims))
            let used = Set<String>(claims.compactMap(observed.volume(ofClaim:)).filter { $0.csi?.driver == driver }.map(\.name))
            let added: Int = own.subtracting(used).count + new
            // The claims of the node's pods that have no volume yet will get one there.
            let pending: Int = claims
                .filter { observed.volume(ofClaim: $0) == nil }.compactMap { observed.object($0) }
                .map { VolumeClaim($0.json) }
                .count { !waiting.contains($0) && observed.storageClass(of: $0)?.provisioner == driver }
            if added > 0, used.count + pending + added > limit { return true }
        }
        return false
    }

    /// Whether a node has a volume for each claim that waits, or one can be made there.
    private mutating func canServeAll(on node: Resource) -> Bool {
        var taken: Set<String> = []
        for (place, claim) in waiting.enumerated() {
            // A node that was told stays: the volume may be there already.
            let isOpen = claim.selectedNode ?? node.name == node.name
            if isOpen, let storageClass = observed.storageClass(of: claim),
                storageClass.provides(for: claim), storageClass.allows(node),
                claim.selectedNode != nil || observed.hasCapacity(for: claim, on: node)
            {
                continue
            }
            guard let volume = freeVolumes[place].smallest(on: node, besides: taken) else {
                return false
            }
            taken.insert(volume.name)
        }
        return true
    }
}

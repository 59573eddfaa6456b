internal import APIServer
internal import ClusterRecords
internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// Lets one machine at a time act as a node.
extension ClusterService {
    /// - Returns: the record that stands against the claim; nil if it is granted.
    func refusal(
        of claim: NodeClaim, to node: String, registration: String, _ cluster: ClusterState
    ) async throws(APIFailure) -> ClaimRecord? {
        guard !PlantedBug.acceptsEveryClaim.isActive else { return nil }
        let records: RecordTable<ClaimRecord> = store.records(.claims)
        let local: ClaimRecord? = try await records.get(node, isLocal: true)
        if var same = local, same.decide(claim), same == local { return nil }
        for _ in 0..<5 {
            let stored: VersionedObject? = try await store.object(records.key(node))
            // A damaged record is replaced.
            let old: ClaimRecord? = ClaimRecord(stored: stored?.bytes ?? [])
            var new: ClaimRecord = ClaimRecord(registration: registration, holder: claim.claimant)
            if let old, old.registration == registration { new = old }
            guard !claim.isDuplicate else {
                noteDuplicate(claim.claimant, of: node, beside: new.holder, cluster)
                return new
            }
            let isGranted: Bool = new.decide(claim)
            if new != old {
                do throws(APIFailure) {
                    guard
                        case .done = try await store.write(
                            VersionedObject(bytes: new.json.encoded, revision: .zero),
                            to: records.key(node), expecting: stored?.revision ?? .zero)
                    else { continue }
                } catch {
                    // A full store must not lock a node out. The next check-in writes again.
                }
            }
            return isGranted ? nil : new
        }
        throw .busy
    }

    /// Each with its remedy.
    func duplicateNodeProblems(_ cluster: ClusterState) -> [ClusterProblem] {
        let oldest: Int64 = surroundings.monotonic() - Self.checkInNanosecondsMax
        return cluster.changing.withLock { state in
            state.duplicates = state.duplicates.filter { $0.value.nanoseconds > oldest }
            return state.duplicates.sorted { $0.key < $1.key }.map {
                ClusterProblem(.duplicateNode, $0.value.problem, node: $0.key)
            }
        }
    }

    private func noteDuplicate(
        _ duplicate: Claimant, of node: String, beside holder: Claimant, _ cluster: ClusterState
    ) {
        let problem: String =
            "two machines claim to be node \(node): \(holder.address) has it, and "
            + "\(duplicate.address) is refused. If that is a clone, stop its agent, delete its data "
            + "directory and join it under its own name. If it is the right one, stop the other "
            + "with keelson down, and then restart its agent"
        cluster.changing.withLock { $0.duplicates[node] = (problem, surroundings.monotonic()) }
    }
}

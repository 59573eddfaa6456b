package import APIClient
internal import Objects
internal import ResourceModel
package import SyncPlanning

/// What `keelson restore` takes back of a commit that has failed: its programs and their data together.
package struct DataRollback: Sendable {
    package let set: ManifestSet
    /// By namespace, as `TYPE/NAME`.
    package private(set) var objects: [String: [String]] = [:]
    /// The set's data from before the commit, with the claims of other applications in its namespaces.
    package private(set) var claims: [MemberID] = []
    /// The claims in those namespaces that were created since the commit.
    package private(set) var newerClaims: [MemberID] = []
    /// The set that has declared each claim.
    private var owners: [MemberID: String] = [:]
    /// The workloads and hooks that the commit has added. They must not run on the restored data.
    private var added: [DeclaredObject] = []

    /// Nil unless the backup is that of a commit which is enforced and not Ready.
    package init?(backup: String, _ client: ObjectClient) async throws {
        guard
            let set = try await client.list(ManifestSet.groupVersionKind).objects.map({
                ManifestSet($0)
            }).first(where: {
                $0.status.currentRevision.map { $0.backup == backup && $0.state != .ready } == true
            })
        else { return nil }
        self.set = set
        func load(_ number: Int) async throws -> RenderedCommit {
            guard number != 0 else { return RenderedCommit() }
            guard
                let bytes = try await BlobStore(client: client, owner: Resource(set.json)).load(
                    BlobStore.revision(number))
            else {
                throw SyncFailure(
                    .failed, "the saved commits of manifestset/\(set.name) are missing")
            }
            return try RenderedCommit(decoding: bytes)
        }
        let (current, target): (RenderedCommit, RenderedCommit) = (
            try await load(set.status.current), try await load(set.status.lastReady)
        )
        let risk = RollbackRisk(
            from: current, to: target, sinceSeconds: set.status.trialStartSeconds,
            dataNamespaces: set.spec.dataNamespaces)
        for object in risk.changed.sorted().compactMap({ current.objects[$0] })
        where object.kind.isNamespaced && !object.id.holdsData {
            if !object.id.isJob,
                target.objects[object.id] != nil || current.adopted.contains(object.id)
            {
                objects[object.id.namespace, default: []].append(
                    "\(object.kind.groupResource)/\(object.id.name)")
            } else if object.kind.podSpecPath != nil, !current.adopted.contains(object.id) {
                added.append(object)
            }
        }
        added += current.hooks.filter(\.runsProgram).map(\.object)
        for near in try await NearbyClaim.all(in: risk.claimNamespaces, client) {
            if let owner = risk.threat(to: near.claim, owners: near.owners) {
                throw SyncFailure(
                    .failed,
                    "nothing was changed: taking back \(owner) could delete the claim \(near.id.name). Push a fix"
                )
            }
            guard near.hasData, risk.isData(near.id, owners: near.owners) else { continue }
            owners[near.id] = Inventory.owner(of: near.claim.json)
            if near.claim.creation.seconds < risk.sinceSeconds {
                claims.append(near.id)
            } else {
                newerClaims.append(near.id)
            }
        }
    }

    /// With its set, if that is another one.
    package func describe(_ claim: MemberID) -> String {
        claim.description
            + (owners[claim].flatMap { $0 == set.name ? nil : " (of manifestset/\($0))" } ?? "")
    }

    package var additions: [MemberID] { added.map(\.id) }

    /// Returns once their pods are gone.
    package func stopAdditions(_ client: ObjectClient) async throws {
        for object in added {
            let path: String = object.kind.path(of: object.id)
            if object.id.groupKind != "StatefulSet.apps" {
                try await client.delete(at: path, propagation: "Foreground")
            } else if try await client.find(path) != nil {
                // Its claims might go with it, so it stays for the set's prune to decide.
                _ = try await client.patch(
                    .init(object.kind.type, namespace: object.id.namespace, name: object.id.name),
                    [
                        "spec": [
                            "replicas": 0,
                            "persistentVolumeClaimRetentionPolicy": ["whenScaled": "Retain"],
                        ]
                    ])
            }
        }
        var remaining: Duration = .seconds(600)
        for object in added {
            while let live = try await client.find(object.kind.path(of: object.id)),
                object.id.groupKind != "StatefulSet.apps" || StatefulSet(live).status.replicas > 0
                    || !MemberHealth.isAnswered(live)
            {
                guard remaining > .zero else {
                    throw SyncFailure(.failed, "no data was changed: \(object.id) does not stop")
                }
                try await Task.sleep(for: .milliseconds(250))
                remaining -= .milliseconds(250)
            }
        }
    }
}

internal import BackupPlan
internal import ClusterAccess
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Synchronization
internal import VolumeProtocol

/// The records of runs on a stock Kubernetes: a Lease beside each claim, while a run holds it. Every synchronous call blocks.
final class VolumeLeases: Sendable {
    /// A Lease expires when its reader has seen no change for so long. No two clocks have to agree.
    static let duration: Duration = .seconds(20)
    private static let api: String = "/apis/coordination.k8s.io/v1"

    /// The ID of each run of this process.
    private let held = Mutex<[ObjectName: String]>([:])
    private let sightings = Mutex<[String: (version: String, since: ContinuousClock.Instant)]>([:])

    static func newID() -> String { String(UInt64.random(in: 0...(.max)), radix: 36) }

    /// A claim's name may be as long as a Lease's.
    private static func name(_ claim: ObjectName) -> String {
        var digest = Digest()
        digest.update(Bytes(claim.name.utf8))
        return "keelson-volume-" + digest.text.prefix(20)
    }

    private static func path(_ claim: ObjectName) -> String {
        ClusterClient.path("leases", in: claim.namespace, name(claim), api: api)
    }

    func list(in namespace: String?, _ client: ClusterClient) throws -> [ObjectName: VolumeRun] {
        let leases: [Resource] = try client.items(
            ClusterClient.path("leases", in: namespace, api: Self.api), labels: VolumeRun.key)
        if namespace == nil, leases.isEmpty { sightings.withLock { $0 = [:] } }
        return leases.reduce(into: [:]) { runs, lease in
            let claim = ObjectName(
                kind: ObjectName.claims, namespace: lease.namespace,
                name: lease.annotation(VolumeRun.claimKey) ?? "")
            guard lease.name == Self.name(claim), NameRule.dns1123Subdomain.allows(claim.name),
                var run = VolumeRun(text: lease.annotation(VolumeRun.key))
            else { return }
            let since: ContinuousClock.Instant = sightings.withLock {
                if $0[claim.key]?.version != lease.resourceVersion {
                    $0[claim.key] = (lease.resourceVersion, .now)
                }
                return $0[claim.key]?.since ?? .now
            }
            run.isExpired = run.phase == .stalled || since.duration(to: .now) > Self.duration
            runs[claim] = run
        }
    }

    /// Writes a record, or removes it for nil.
    /// - Throws: if the Lease no longer has the record `old`.
    func replace(
        _ old: VolumeRun?, with new: VolumeRun?, of claim: ObjectName, _ client: ClusterClient
    ) throws {
        try Blocking.poll(for: Self.duration) {
            let found: Resource? = try client.callIfFound("GET", Self.path(claim)).map {
                Resource($0)
            }
            guard
                found == nil
                    || (old != nil
                        && VolumeRun(text: found?.annotation(VolumeRun.key))?.text == old?.text)
            else {
                throw VolumeError(
                    "another backup or restore holds the claim, with Lease \(Self.name(claim))")
            }
            do {
                try write(new, over: found, claim, client)
                return nil
            } catch let failure as APIFailure where failure.code == 409 {
                return failure.message
            }
        }
        held.withLock { $0[claim] = new?.id }
    }

    private func write(
        _ run: VolumeRun?, over found: Resource?, _ claim: ObjectName, _ client: ClusterClient
    ) throws {
        guard let run else {
            var options = MetaV1.DeleteOptions(.emptyObject)
            options.preconditions = .with { $0.resourceVersion = found?.resourceVersion }
            if found != nil { try client.callIfFound("DELETE", Self.path(claim), options.json) }
            return
        }
        let lease: JSON = CoordinationV1.Lease.named(Self.name(claim), in: claim.namespace) {
            $0.metadata[optional: \.resourceVersion] = found?.resourceVersion
            $0.metadata.labels = [
                VolumeRun.key: run.kind.rawValue, Resource.backupExclusion: "true",
            ]
            $0.metadata.annotations = [VolumeRun.key: run.text, VolumeRun.claimKey: claim.name]
            $0.spec.holderIdentity = run.id
            $0.spec.leaseDurationSeconds = Seconds(.integer(Self.duration.components.seconds))
            $0.spec.renewTime = Timestamp.text(microseconds: HostClock.now() / 1_000)
        }
        let collection: String = ClusterClient.path("leases", in: claim.namespace, api: Self.api)
        try client.call(
            found == nil ? "POST" : "PUT", found == nil ? collection : Self.path(claim), lease)
    }

    /// Lets the record expire, if a run has had to leave it behind.
    func abandon(_ claim: ObjectName, id: String) {
        held.withLock { if $0[claim] == id { $0[claim] = nil } }
    }

    /// Until the task is cancelled.
    func renew(at endpoint: ClusterEndpoint) async {
        while (try? await Task.sleep(for: Self.duration / 5)) != nil {
            await runBlocking { [self] in
                let client = ClusterClient(quiet: endpoint)
                let patch: JSON = CoordinationV1.Lease.patch {
                    $0.spec.renewTime = Timestamp.text(microseconds: HostClock.now() / 1_000)
                }
                // A run that loses its Lease notices that before its next step.
                for claim in held.withLock({ $0 }).keys {
                    _ = try? client.call("PATCH", Self.path(claim), patch)
                }
            }
        }
    }
}

package import APIClient
internal import BackupScheduling
package import Diagnosis
internal import HostSystem
internal import Messages
package import Objects
internal import ProblemPlanning
internal import ResourceModel
internal import VolumeProtocol

/// The health of the backups: of the claims, of each member's jobs and of the policy.
package struct BackupSurvey: Sendable {
    private static let policy = ObjectID("BackupPolicy", "", "default")
    private static let jobs: [(name: String, failure: ClusterReason)] = [
        ("snapshot", .snapshotFailed), ("segment", .segmentFailed), ("retention", .retentionFailed),
    ]

    package private(set) var findings: [Finding] = []
    /// A line for each claim whose volume has no backup, and no problem that says so.
    package private(set) var notes: [String] = []
    /// The reports of the members that take backups.
    package private(set) var reports: [StringMap] = []
    package private(set) var lastDrill: BackupV1alpha1.DrillResult?

    /// - Parameter namespace: Checks only the claims of this namespace, unless it is empty.
    package init(_ client: ObjectClient, namespace: String) async throws {
        let route: String =
            VolumeKeys.route + "/claims"
            + (namespace.isEmpty ? "" : "/" + ObjectClient.escaped(namespace))
        let claims = KeelsonV1.ClaimList(try await client.findVisible(route) ?? .null)
        // Only a recorder has remarks. A BackupPolicy is read below.
        if claims.policy[optional: \.remarks] != nil {
            addPolicy(claims.policy.problems.map { (.atRisk, $0) })
        }
        for claim in claims.items {
            let id = ObjectID("PersistentVolumeClaim", claim.namespace, claim.name)
            if let problem = claim.problem {
                findings.append(Finding(id, ClusterReason.volumeAtRisk, line: "\(id): \(problem)"))
            } else if claim.lastBackup == nil {
                notes.append("\(id): has no backup" + (claim.exemption.map { ": " + $0 } ?? ""))
            }
        }
        guard namespace.isEmpty,
            let list = try await client.findVisible(
                "/api/v1/namespaces/kube-system/configmaps?labelSelector=keelson.dev%2Fbackup-status"
            )
        else { return }
        reports = list[items: "items"].map { CoreV1.ConfigMap($0).data as StringMap }.filter {
            $0["mode"] != "standby"
        }
        for data in reports {
            for (job, reason) in Self.jobs {
                guard let error = data[job + "Error"] else { continue }
                // The leader takes the backups, so the member is no part of the problem's identity.
                findings.append(
                    Finding(
                        Self.policy, reason,
                        line: "backup of member \(data["member"] ?? ""): \(job) failed: \(error)"))
            }
        }
        guard
            let policies = try await client.findVisible(
                "/apis/backup.keelson.dev/v1alpha1/backuppolicies")
        else { return }
        guard let object = policies[items: "items"].first else {
            // The members' reports outlast the policy.
            let line: String =
                "backups have stopped, because backuppolicy/default was deleted. Apply it again, or restart the server. "
                + "If that was intended, run: keelson delete configmaps -n kube-system -l keelson.dev/backup-status"
            if !reports.isEmpty {
                findings.append(Finding(Self.policy, Finding.Reason.notFound, line: line))
            }
            return
        }
        let policy = BackupPolicy(object)
        addPolicy(policy.problems(nowMilliseconds: HostClock.unixSeconds * 1_000))
        lastDrill = policy.object.status.lastDrill
    }

    private mutating func addPolicy(_ problems: [(reason: BackupPolicy.Fault, message: String)]) {
        let known: [String] = findings.map(\.message)
        findings += problems.filter { !known.contains($0.message) }.map {
            Finding(Self.policy, $0.reason, line: $0.message)
        }
    }
}

extension ObjectClient {
    /// Nil for what the server does not have, or the user may not read.
    func findVisible(_ target: String) async throws -> JSON? {
        do throws(APIFailure) {
            return try await call(APIRequest("GET", target))
        } catch {
            guard [403, 404].contains(error.code) else { throw error }
            return nil
        }
    }
}

package import Diagnosis
internal import Kinds
package import Objects
internal import Primitives
package import ResourceModel

package typealias ManifestSet = SyncV1alpha1.ManifestSet

extension ManifestSet {
    /// A new value makes the controller look at the source at once.
    package static let triggerAnnotation: String = "keelson.dev/trigger"
    /// A trigger that begins with it also tries a commit again that was rolled back.
    package static let retryPrefix: String = "retry-"
    /// A trigger that begins with it lets the commit go on that waits for a backup.
    package static let withoutBackupPrefix: String = "without-backup-"
    /// A trigger that begins with it, and goes on with the name of the failed commit's backup, rolls that commit back.
    package static let restoredPrefix: String = "restored-"
    /// The generation at which a restore of the cluster has suspended the set.
    private static let restoreAnnotation: String = "keelson.dev/suspended-by-restore"
    /// Where the credentials and the controller's own Secrets are.
    package static let systemNamespace: String = "kube-system"

    /// The CRD for a stock Kubernetes.
    package static var definition: JSON {
        let paths: [String: String] = [
            "Commit": ".status.commit", "State": ".status.conditions[0].reason",
            "Age": ".metadata.creationTimestamp",
        ]
        var definition = Resource(CRDExport.definition(of: .manifestSet, columnPaths: paths))
        definition.metadata.labels["applyset.kubernetes.io/is-parent-type"] = "true"
        return definition.json
    }

    package var trigger: String { annotation(Self.triggerAnnotation) ?? "" }
    /// Whether the status reflects the latest spec and trigger.
    package var isObserved: Bool {
        status.observedGeneration == generation
            && (spec.suspend || status.observedTrigger == trigger)
    }
    /// One word, as in `Ready` or `RolledBack`.
    package var state: String { status.conditions.first?.reason ?? "Pending" }

    /// After a restore to an earlier moment, the source may still have the commit that made it necessary.
    package mutating func suspendAfterRestore() {
        guard !spec.suspend else { return }
        spec.suspend = true
        metadata.generation += 1
        metadata.annotations[Self.restoreAnnotation] = "\(generation)"
    }

    package var restoreNotice: SyncFailure? {
        guard spec.suspend, annotation(Self.restoreAnnotation) == "\(generation)" else {
            return nil
        }
        return SyncFailure(
            .suspended,
            "the cluster was restored to an earlier moment, so the set stays at commit \(status.commit.prefix(8)). Check its source, and then run: keelson sync resume \(name)"
        )
    }

    /// A stock Kubernetes checks only the structure of a set.
    package var specError: String? {
        KindDefinition.manifestSet.strategy.validate(json, nil).first?.text
    }

    package func findings(at now: WallTime) -> [Finding] {
        var problems: [(reason: String, message: String)] = status.problems.map {
            ($0.reason, $0.message)
        }
        if status.conditions.isEmpty, now.seconds(since: creation) > 30 {
            problems = [
                (
                    "NoController",
                    "no controller has seen it. On a stock Kubernetes, run: keelson sync run"
                )
            ]
        }
        return problems.map {
            var finding = Finding(
                ObjectID(self), Finding.ReportedReason(rawValue: $0.reason), $0.message)
            finding.nextCommand = "keelson sync show " + name
            finding.suspects = []
            finding.namespaces = Inventory(recordedIn: json).namespaces
            finding.isLatent = true
            return finding
        }
    }
}

extension SyncV1alpha1.ManifestSetSpec {
    package var defaultNamespace: String { namespace.isEmpty ? "default" : namespace }
    package var pollInterval: Duration {
        .milliseconds(PolicyDuration.milliseconds(interval) ?? 60_000)
    }
    package var readyTimeout: Duration {
        .milliseconds(PolicyDuration.milliseconds(timeout) ?? 300_000)
    }
    package var settlingTime: Duration {
        .milliseconds(PolicyDuration.milliseconds(minReady) ?? 10_000)
    }
    /// Whether `ignore` has the field `status` for an object, whose health then does not count.
    package func ignoresHealth(of id: MemberID) -> Bool {
        ignore.contains {
            $0.fields.contains("status") && ["", id.objectID.kind].contains($0.kind)
                && ["", id.name].contains($0.name)
        }
    }
    package var correctsDrift: Bool { drift != "Report" }

    /// Changes when the same commit would render differently.
    package var renderSettings: String {
        var digest = Digest()
        digest.update(
            JSON.array([
                .string(path), .string(defaultNamespace), .string(sopsSecretName), helm.json,
            ]).encoded + (overlay?.encoded ?? []))
        return String(digest.text.suffix(12))
    }

    package var sourceText: String {
        let chart: String = [helm.repository, helm.chart, helm.version].filter { !$0.isEmpty }
            .joined(separator: " ")
        let reference: String = git.branch + git.tag + String(git.commit.prefix(8))
        return [
            manifestsDirectory
                ? "--manifests" : git.url + (reference.isEmpty ? "" : "#" + reference), path, chart,
        ].filter { !$0.isEmpty }.joined(separator: " ")
    }
}

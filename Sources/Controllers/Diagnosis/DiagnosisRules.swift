package import ResourceModel

/// The rules of subjects that lie above this module.
package struct DiagnosisRules: Sendable {
    /// The kinds that they need listed.
    package var kinds: [KindDefinition] = []
    package var findings: @Sendable (ClusterSnapshot) -> [Finding] = { _ in [] }
    /// The recorded outages of hosts, open or ended.
    package var recordedOutages: @Sendable (ClusterSnapshot) -> [RecordedOutage] = { _ in [] }
    /// The rollout of an object of these kinds, and whether it is being judged by checks of its own.
    package var rollout: @Sendable (JSON) -> (progress: Readiness.Progress, isJudged: Bool)? = {
        _ in nil
    }

    package init() {}
}

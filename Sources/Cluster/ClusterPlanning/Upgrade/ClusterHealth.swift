package import Diagnosis

/// What `keelson status` has found.
package struct ClusterHealth: Sendable {
    /// No server is restarted while the store has any.
    let storeProblems: [String]
    let problems: [Finding]
    /// Pods that are starting, stopping or unscheduled, and become problems if they stay so.
    let impending: [Finding]

    /// It leaves out what is only untidy, and what an upgrade reports about itself.
    package init(storeProblems: [String], problems: [Finding], impending: [Finding] = []) {
        self.impending = impending
        self.storeProblems = storeProblems
        self.problems = problems.filter { $0.severity != .note && $0.reason != "UpgradeFailed" }
    }
}

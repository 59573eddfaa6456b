package import Messages

/// Something that a server has found, and that needs an operator. The message ends with the remedy.
package struct ClusterProblem: Sendable {
    package enum Reason: String, CaseIterable, Sendable {
        case storeAlarm = "StoreAlarm"
        case noLeader = "NoLeader"
        case memberBehind = "MemberBehind"
        case memberDiverged = "MemberDiverged"
        case certificateExpiring = "CertificateExpiring"
        case jobFailing = "JobFailing"
        case componentFailing = "ComponentFailing"
        case staleAddress = "StaleAddress"
        case awaitedMachine = "AwaitedMachine"
        case duplicateNode = "DuplicateNode"
        case encryptionKeyMissing = "EncryptionKeyMissing"
        case settingUnmet = "SettingUnmet"
        case upgradeFailed = "UpgradeFailed"
        case unservedObjects = "UnservedObjects"
        case privilegedPort = "PrivilegedPort"
        case unitDisabled = "UnitDisabled"
        /// A warning: `keelson status` shows it and does not fail.
        case loopbackNetwork = "LoopbackNetwork"
    }

    package let reason: Reason
    package let message: String
    /// The node that it is about, if that is not the server itself.
    package let node: String?

    package init(_ reason: Reason, _ message: String, node: String? = nil) {
        self.reason = reason
        self.message = message
        self.node = node
    }

    /// A machine whose systemd unit runs, but is not enabled.
    /// - Parameter agent: its node; nil for the server that reports it.
    package static func unitDisabled(agent: String?) -> ClusterProblem {
        let role: String = agent == nil ? "server" : "agent"
        return ClusterProblem(
            .unitDisabled,
            (agent.map { "agent \($0): " } ?? "")
                + "the unit keelson-\(role) is not enabled, so it will not start at boot. "
                + "On that machine, run: sudo keelson up --service \(role)", node: agent)
    }

    package var report: KeelsonV1.Problem {
        KeelsonV1.Problem(reason: reason.rawValue, message: message, node: node)
    }

    /// What stays the same while the problem lasts. A job's message begins with what failed.
    package var identity: String {
        if reason == .staleAddress || reason == .awaitedMachine { return message }
        if let node { return reason.rawValue + "/" + node }
        return reason == .jobFailing ? String(message.prefix { $0 != ":" }) : reason.rawValue
    }
}

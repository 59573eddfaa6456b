/// The values of `PodStatus.phase`.
public enum PodPhase: String, Sendable {
    case failed = "Failed"
    case pending = "Pending"
    case running = "Running"
    case succeeded = "Succeeded"
    case unknown = "Unknown"
}

/// The values of `PodStatus.qosClass`.
public enum QOSClass: String, Sendable {
    case bestEffort = "BestEffort"
    case burstable = "Burstable"
    case guaranteed = "Guaranteed"
}

/// The values of `Taint.effect`.
public enum TaintEffect: String, Sendable {
    case noExecute = "NoExecute"
    case noSchedule = "NoSchedule"
    case preferNoSchedule = "PreferNoSchedule"
}

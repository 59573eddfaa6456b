extension Finding {
    /// The reasons of this module's rules. The rules of other subjects have enums of their own. The
    /// names are part of `keelson status -o json`, of metrics and of stored Problems.
    package enum Reason: String, Sendable {
        // Any object.
        case notFound = "NotFound"
        case notReady = "NotReady"
        case partDisabled = "PartDisabled"
        case stuckTerminating = "StuckTerminating"

        // Pods and containers.
        case crashLoop = "CrashLoop"
        case failed = "Failed"
        case imagePull = "ImagePull"
        case initContainerStuck = "InitContainerStuck"
        case livenessProbe = "LivenessProbe"
        case notScheduled = "NotScheduled"
        case notStarted = "NotStarted"
        case oomKilled = "OOMKilled"
        case postStartHookError = "PostStartHookError"
        case readinessProbe = "ReadinessProbe"
        case startError = "StartError"
        case startupProbe = "StartupProbe"
        case unschedulable = "Unschedulable"

        // Workloads and their configuration.
        case blocksDrain = "BlocksDrain"
        case failedCreate = "FailedCreate"
        case jobFailed = "JobFailed"
        case keyNotFound = "KeyNotFound"
        case matchesNoNode = "MatchesNoNode"
        case missingRequests = "MissingRequests"
        case podsMissing = "PodsMissing"
        case quotaExceeded = "QuotaExceeded"
        case rolloutStalled = "RolloutStalled"
        case scaledToZero = "ScaledToZero"
        case scheduleBlocked = "ScheduleBlocked"

        // Claims.
        case claimPending = "ClaimPending"
        case nodeMissing = "NodeMissing"
        case volumeLost = "VolumeLost"

        // Services, Ingresses and policies.
        case certificateExpired = "CertificateExpired"
        case certificateExpiring = "CertificateExpiring"
        case annotationIgnored = "AnnotationIgnored"
        case deletedInUse = "DeletedInUse"
        case hostConflict = "HostConflict"
        case hostMismatch = "HostMismatch"
        case invalidBackend = "InvalidBackend"
        case invalidCertificate = "InvalidCertificate"
        case noAddress = "NoAddress"
        case noEndpoints = "NoEndpoints"
        case notServed = "NotServed"
        case requestsFail = "RequestsFail"
        case ruleConflict = "RuleConflict"
        case selectsNoPods = "SelectsNoPods"
        case trafficDenied = "TrafficDenied"
        case wrongServicePort = "WrongServicePort"
        case wrongTargetPort = "WrongTargetPort"

        // Nodes and extensions of the API.
        case apiUnavailable = "APIUnavailable"
        case diskPressure = "DiskPressure"
        case memoryPressure = "MemoryPressure"
        case networkUnavailable = "NetworkUnavailable"
        case nodeNotReady = "NodeNotReady"
        case pidPressure = "PIDPressure"
        case webhookFailing = "WebhookFailing"
        case webhookUnavailable = "WebhookUnavailable"
    }

    /// The `reason` field of a status, condition or Event, whose enum belongs to the program that wrote it.
    package struct ReportedReason: RawRepresentable, Sendable {
        package let rawValue: String

        package init(rawValue: String) { self.rawValue = rawValue }
    }

    package func hasReason(_ candidates: Reason...) -> Bool {
        candidates.contains { $0.rawValue == reason }
    }
}

extension Pod {
    /// The class is fixed when the pod is created.
    public var qosClass: QOSClass { status.qosClass ?? spec.qosClass }
}

extension PodSpec {
    /// `Guaranteed` if every container requests as much CPU and memory as it is limited to,
    /// `BestEffort` if none requests or limits either. Pod-level resources replace the containers'.
    public var qosClass: QOSClass {
        let all: [ResourceRequirements] =
            hasPodLevelResources
            ? resources.map { [$0] } ?? [] : (containers + initContainers).map(\.resources)
        var (isEmpty, isGuaranteed): (Bool, Bool) = (true, true)
        for resources in all {
            let requests: ResourceAmounts = resources.requests
            let limits: ResourceAmounts = resources.limits
            for name in ["cpu", "memory"] {
                if requests.has(name) || limits.has(name) { isEmpty = false }
                if !limits.has(name) || requests[name] != limits[name] { isGuaranteed = false }
            }
        }
        return isEmpty ? .bestEffort : isGuaranteed ? .guaranteed : .burstable
    }
}

internal import Kinds
internal import Objects
internal import ResourceModel

/// The subresources that write fields which the main resource cannot.
extension ObjectAdmission.Part {
    private typealias SigningRequest = CertificatesV1.CertificateSigningRequest
    private static let decisions: [String] = ["Approved", "Denied"]

    var writesPodSpec: Bool { self == .ephemeralContainers || self == .resize }

    /// The stored object, with this part taken from the request's.
    func merged(_ given: JSON, into old: JSON, _ resource: ServedResource) -> JSON {
        var whole: JSON = old
        switch self {
        case .main:
            whole = given
            if resource.kind.hasStatus { whole["status"] = old["status"] }
        case .status:
            whole["status"] = given["status"]
            for field in resource.metadataWithStatus {
                whole["metadata"][field] = given["metadata"][field]
            }
            if resource.isSigningRequests { Self.keepDecision(of: old, in: &whole) }
        case .finalizers:
            whole[as: CoreV1.Namespace.self].spec[raw: \.finalizers] =
                CoreV1.Namespace(given).spec[raw: \.finalizers]
        case .approval:
            whole[as: SigningRequest.self].status[raw: \.conditions] =
                SigningRequest(given).status[raw: \.conditions]
            for field in resource.metadataWithStatus {
                whole["metadata"][field] = given["metadata"][field]
            }
        case .ephemeralContainers:
            whole[as: Pod.self].spec[raw: \.ephemeralContainers] =
                Pod(given).spec[raw: \.ephemeralContainers]
        case .resize: Self.resize(&whole[as: Pod.self].spec, to: Pod(given).spec)
        }
        whole["metadata", default: .emptyObject]["managedFields"] =
            given["metadata"]["managedFields"]
        return whole
    }

    private static func resize(_ spec: inout PodSpec, to wanted: PodSpec) {
        // Validation refuses a change of these, so it has to see them.
        spec.resources = wanted.resources ?? spec.resources
        for list in [\PodSpec.containers, \.initContainers] {
            for (index, container) in spec[keyPath: list].enumerated() {
                guard let new = wanted[keyPath: list].first(where: { $0.name == container.name })
                else { continue }
                spec[keyPath: list][index].resources = new.resources
                spec[keyPath: list][index][raw: \.resizePolicy] = new[raw: \.resizePolicy]
            }
        }
    }

    /// A signer, which writes the status, cannot approve a request.
    private static func keepDecision(of old: JSON, in object: inout JSON) {
        let conditions: [CertificatesV1.CertificateSigningRequestCondition] =
            SigningRequest(old).status.conditions.filter { decisions.contains($0.type) }
            + SigningRequest(object).status.conditions.filter { !decisions.contains($0.type) }
        object[as: SigningRequest.self].status[optional: \.conditions] =
            conditions.isEmpty ? nil : conditions
    }

    func errors(of object: JSON, old: JSON, _ kind: KindDefinition) -> [FieldError] {
        switch self {
        case .main, .finalizers: []
        case .status: StatusChecks.errors(of: object, old: old, kind)
        case .approval: SubresourceChecks.approval(object, old: old)
        case .ephemeralContainers: SubresourceChecks.ephemeralContainers(object, old: old)
        case .resize: SubresourceChecks.resize(object, old: old)
        }
    }
}

extension ObjectAdmission {
    /// What the server keeps in a status whose writer has left it out.
    static func completeStatus(of object: inout JSON, old: JSON, _ kind: KindDefinition, now: Int64)
    {
        guard kind.group.isEmpty else { return }
        if kind.kind == "Pod" {
            let before: PodStatus = Pod(old).status
            if Pod(object).status.qosClass == nil, let known = before.qosClass {
                object[as: Pod.self].status.qosClass = known
            }
            if Pod(object).status.observedGeneration == 0, before.observedGeneration != 0 {
                object[as: Pod.self].status.observedGeneration = before.observedGeneration
            }
        } else if kind.kind == "PersistentVolume" {
            let before: CoreV1.PersistentVolumeStatus = PersistentVolume(old).status
            let status: CoreV1.PersistentVolumeStatus = PersistentVolume(object).status
            var time: WallTime? = status.lastPhaseTransitionTime ?? before.lastPhaseTransitionTime
            if status.phase != before.phase, time == before.lastPhaseTransitionTime {
                time = WallTime(seconds: now)
            }
            object[as: PersistentVolume.self].status.lastPhaseTransitionTime = time
        }
    }
}

extension ServedResource {
    var isSigningRequests: Bool { !isCustom && kind.kind == "CertificateSigningRequest" }
}

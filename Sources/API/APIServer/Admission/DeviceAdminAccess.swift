internal import AdmissionControl
internal import Objects
internal import ResourceModel

/// `adminAccess` reaches devices that other tenants use, so a namespace must be labelled for it.
enum DeviceAdminAccess {
    private static let label: String = "resource.kubernetes.io/admin-access"

    /// For a new ResourceClaim or ResourceClaimTemplate; their specs are immutable.
    static func errors(of request: AdmissionRequest) -> [FieldError] {
        let template = ResourceV1.ResourceClaimTemplate(request.object ?? .null)
        let spec: ResourceV1.ResourceClaimSpec =
            template.spec.spec.isAbsent
            ? ResourceV1.ResourceClaim(template.json).spec : template.spec.spec
        guard request.oldObject == nil,
            Resource(request.namespaceObject ?? .null).metadata.labels[label] != "true",
            let index = spec.devices.requests.firstIndex(
                where: {
                    $0.exactly?.adminAccess == true
                })
        else { return [] }
        return [
            .forbidden(
                "spec.devices.requests[\(index)].adminAccess",
                "admin access to devices requires the `\(label): true` label on the containing namespace"
            )
        ]
    }
}

internal import AdmissionControl
internal import Objects
internal import ResourceModel

/// `adminAccess` reaches devices that other tenants use, so a namespace must be labelled for it.
enum DeviceAdminAccess {
    private static let label: String = "resource.kubernetes.io/admin-access"

    /// For a new ResourceClaim or ResourceClaimTemplate; their specs are immutable.
    static func errors(of request: AdmissionRequest) -> [FieldError] {
        let spec: JSON? = request.object["spec"]["spec"] ?? request.object["spec"]
        guard request.oldObject == nil,
            Resource(request.namespaceObject ?? .null).metadata.labels[label] != "true",
            let index = ResourceV1.ResourceClaimSpec(spec ?? .null).devices.requests.firstIndex(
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

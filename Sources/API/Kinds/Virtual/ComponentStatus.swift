package import ResourceModel

extension KindDefinition {
    /// The health of a part of the control plane; computed on request.
    package static let componentStatus: KindDefinition = KindDefinition(
        "core.v1.ComponentStatus",
        columns: [
            .shown("Status", "Healthy or Unhealthy.") {
                $0["conditions"][0]["status"] == "True" ? "Healthy" : "Unhealthy"
            },
            .shown("Message", "The result of the health check.") {
                $0["conditions"][0]["message"].stringValue ?? ""
            },
            .shown("Error", "Why the health check failed.") {
                $0["conditions"][0]["error"].stringValue ?? ""
            },
        ])
}

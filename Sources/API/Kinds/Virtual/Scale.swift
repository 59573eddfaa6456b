import ResourceModel

extension ObjectSchema {
    static let scale = resource(
        "io.k8s.api.autoscaling.v1.Scale", "The replica count of a workload.",
        [
            Field(2, "spec", .object(.scaleSpec), "The desired state."),
            Field(3, "status", .object(.scaleStatus), "The observed state."),
        ])

    static let scaleSpec = ObjectSchema(
        "io.k8s.api.autoscaling.v1.ScaleSpec", "The desired replicas.",
        [
            Field(1, "replicas", .int32, "Number of replicas."),
        ])

    static let scaleStatus = ObjectSchema(
        "io.k8s.api.autoscaling.v1.ScaleStatus", "The observed replicas.",
        [
            Field(1, "replicas", .int32, "Number of replicas.", isRequired: true),
            Field(2, "selector", .text, "The label selector, as a string."),
        ])
}

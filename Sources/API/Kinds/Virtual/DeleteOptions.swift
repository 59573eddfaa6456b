import ResourceModel

extension ObjectSchema {
    static let deleteOptions = ObjectSchema(
        "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions", "Options of a delete request.",
        [
            Field(1, "gracePeriodSeconds", .int64, "The grace period in seconds.").keepingZero,
            Field(
                2, "preconditions", .object(.preconditions),
                "Preconditions of the deletion."),
            Field(
                3, "orphanDependents", .boolean, "Older form of `propagationPolicy`.").keepingZero,
            Field(
                4, "propagationPolicy", .oneOf("Background", "Foreground", "Orphan"),
                "Garbage collection of dependents.").keepingZero,
            Field(5, "dryRun", .list(.text), "Validates without persisting."),
            Field(
                6, "ignoreStoreReadErrorWithClusterBreakingPotential", .boolean,
                "Whether an object that cannot be read is deleted.").keepingZero,
        ])

    static let preconditions = ObjectSchema(
        "io.k8s.apimachinery.pkg.apis.meta.v1.Preconditions",
        "The expected UID and resourceVersion.",
        [
            Field(1, "uid", .text, "Its uid.").keepingZero,
            Field(2, "resourceVersion", .text, "Its resourceVersion.").keepingZero,
        ])
}

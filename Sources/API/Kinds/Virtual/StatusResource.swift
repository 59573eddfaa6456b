import ResourceModel

extension ObjectSchema {
    static let status = ObjectSchema(
        "io.k8s.apimachinery.pkg.apis.meta.v1.Status", "The result of a request.",
        [
            Field(1, "metadata", .object(.listMeta), "List metadata.", default: [:]),
            Field(2, "status", .text, "Success or Failure."),
            Field(3, "message", .text, "A human-readable description."),
            Field(4, "reason", .text, "A machine-readable cause."),
            Field(
                5, "details", .object(.statusDetails),
                "The affected object and the causes."),
            Field(6, "code", .int32, "The HTTP status."),
        ])

    static let statusDetails = ObjectSchema(
        "io.k8s.apimachinery.pkg.apis.meta.v1.StatusDetails",
        "The affected object and the causes.",
        [
            Field(1, "name", .text, "The object's name."),
            Field(2, "group", .text, "Its API group."),
            Field(3, "kind", .text, "Its kind."),
            Field(6, "uid", .text, "Its uid."),
            Field(4, "causes", .list(.object(.statusCause)), "The causes."),
            Field(5, "retryAfterSeconds", .int32, "Seconds before a retry."),
        ])

    static let statusCause = ObjectSchema(
        "io.k8s.apimachinery.pkg.apis.meta.v1.StatusCause", "One cause of a failure.",
        [
            Field(1, "reason", .text, "A machine-readable cause."),
            Field(2, "message", .text, "A human-readable description."),
            Field(3, "field", .text, "The field."),
        ])
}

extension ObjectSchema {
    static let listMeta = ObjectSchema(
        "io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta",
        "Metadata of a list.",
        [
            Field(1, "selfLink", .text, "No longer used."),
            Field(2, "resourceVersion", .text, "The store's revision at which the list was read."),
            Field(3, "continue", .text, "The token of the next page; empty on the last."),
            Field(
                4, "remainingItemCount", .int64,
                "How many items follow this page, where that is known.").keepingZero,
        ])
}

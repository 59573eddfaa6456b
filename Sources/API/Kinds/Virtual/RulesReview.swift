import ResourceModel

extension ObjectSchema {
    static let selfSubjectRulesReview = resource(
        "io.k8s.api.authorization.v1.SelfSubjectRulesReview",
        "Lists the caller's permissions in a namespace.",
        [
            Field(
                2, "spec", .object(.selfSubjectRulesReviewSpec), "The request.",
                isRequired: true),
            Field(3, "status", .object(.subjectRulesReviewStatus), "The result."),
        ])

    static let selfSubjectRulesReviewSpec = ObjectSchema(
        "io.k8s.api.authorization.v1.SelfSubjectRulesReviewSpec", "The scope of the review.",
        [
            Field(1, "namespace", .text, "The namespace.")
        ])

    static let subjectRulesReviewStatus = ObjectSchema(
        "io.k8s.api.authorization.v1.SubjectRulesReviewStatus", "The caller's permissions.",
        [
            Field(
                1, "resourceRules", .list(.object(.resourceRule)), "Rules for resources.",
                isRequired: true),
            Field(
                2, "nonResourceRules", .list(.object(.nonResourceRule)),
                "Rules for non-resource URLs.",
                isRequired: true),
            Field(3, "incomplete", .boolean, "The list may be incomplete.", isRequired: true),
            Field(4, "evaluationError", .text, "An error during evaluation."),
        ])

    static let resourceRule = ObjectSchema(
        "io.k8s.api.authorization.v1.ResourceRule", "Permissions on resources.",
        [
            Field(1, "verbs", .list(.text), "The verbs.", isRequired: true),
            Field(2, "apiGroups", .list(.text), "The API groups."),
            Field(3, "resources", .list(.text), "The resources."),
            Field(4, "resourceNames", .list(.text), "The object names."),
        ])

    static let nonResourceRule = ObjectSchema(
        "io.k8s.api.authorization.v1.NonResourceRule", "Permissions on non-resource URLs.",
        [
            Field(1, "verbs", .list(.text), "The verbs.", isRequired: true),
            Field(2, "nonResourceURLs", .list(.text), "The URL paths."),
        ])
}

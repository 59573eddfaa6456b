import ResourceModel

extension ObjectSchema {
    static let selfSubjectAccessReview = resource(
        "io.k8s.api.authorization.v1.SelfSubjectAccessReview",
        "Checks whether the caller is authorized.",
        [
            Field(
                2, "spec", .object(.selfSubjectAccessReviewSpec),
                "The request.", isRequired: true),
            Field(3, "status", .object(.subjectAccessReviewStatus), "The result."),
        ])

    static let selfSubjectAccessReviewSpec = ObjectSchema(
        "io.k8s.api.authorization.v1.SelfSubjectAccessReviewSpec",
        "The action; set one of the attributes.",
        [
            Field(1, "resourceAttributes", .object(.resourceAttributes), "A resource request."),
            Field(
                2, "nonResourceAttributes", .object(.nonResourceAttributes),
                "A non-resource request."),
        ])

    static let subjectAccessReview = resource(
        "io.k8s.api.authorization.v1.SubjectAccessReview",
        "Checks whether a user is authorized.", accessReviewFields)

    static let localSubjectAccessReview = resource(
        "io.k8s.api.authorization.v1.LocalSubjectAccessReview",
        "Checks whether a user is authorized in a namespace.", accessReviewFields)

    private static let accessReviewFields = [
        Field(2, "spec", .object(.subjectAccessReviewSpec), "The request.", isRequired: true),
        Field(3, "status", .object(.subjectAccessReviewStatus), "The result."),
    ]

    static let subjectAccessReviewSpec = ObjectSchema(
        "io.k8s.api.authorization.v1.SubjectAccessReviewSpec",
        "The user and the action; set one of the attributes.",
        [
            Field(1, "resourceAttributes", .object(.resourceAttributes), "A resource request."),
            Field(
                2, "nonResourceAttributes", .object(.nonResourceAttributes),
                "A non-resource request."),
            Field(3, "user", .text, "The user's name."),
            Field(4, "groups", .list(.text), "The user's groups."),
            Field(5, "extra", .map(of: .list(.text)), "Extra attributes of the user."),
            Field(6, "uid", .text, "The user's UID."),
        ])

    static let resourceAttributes = ObjectSchema(
        "io.k8s.api.authorization.v1.ResourceAttributes", "A resource request.",
        [
            Field(1, "namespace", .text, "The namespace."),
            Field(2, "verb", .text, "The verb."),
            Field(3, "group", .text, "The API group."),
            Field(4, "version", .text, "The version."),
            Field(5, "resource", .text, "The resource."),
            Field(6, "subresource", .text, "The subresource."),
            Field(7, "name", .text, "The object's name."),
            Field(
                8, "fieldSelector", .object(.fieldSelectorAttributes),
                "The field selector."),
            Field(
                9, "labelSelector", .object(.labelSelectorAttributes),
                "The label selector."),
        ])

    static let fieldSelectorAttributes = ObjectSchema(
        "io.k8s.api.authorization.v1.FieldSelectorAttributes", "The field selector.",
        [
            Field(1, "rawSelector", .text, "The selector as a string."),
            Field(
                2, "requirements", .list(.object(.fieldSelectorRequirement)),
                "The parsed selector."),
        ])

    static let fieldSelectorRequirement = ObjectSchema(
        "io.k8s.apimachinery.pkg.apis.meta.v1.FieldSelectorRequirement",
        "A requirement on one field.",
        [
            Field(1, "key", .text, "The field.", isRequired: true),
            Field(2, "operator", .text, "The operator.", isRequired: true),
            Field(3, "values", .list(.text), "The values."),
        ])

    static let labelSelectorAttributes = ObjectSchema(
        "io.k8s.api.authorization.v1.LabelSelectorAttributes", "The label selector.",
        [
            Field(1, "rawSelector", .text, "The selector as a string."),
            Field(
                2, "requirements", .list(.object(.labelSelectorRequirement)),
                "The parsed selector."),
        ])

    static let nonResourceAttributes = ObjectSchema(
        "io.k8s.api.authorization.v1.NonResourceAttributes", "A non-resource request.",
        [
            Field(1, "path", .text, "The URL path."),
            Field(2, "verb", .text, "The verb."),
        ])

    static let subjectAccessReviewStatus = ObjectSchema(
        "io.k8s.api.authorization.v1.SubjectAccessReviewStatus", "Whether it is allowed.",
        [
            Field(1, "allowed", .boolean, "Whether it is allowed.", isRequired: true),
            Field(4, "denied", .boolean, "Whether it is explicitly denied."),
            Field(2, "reason", .text, "The reason."),
            Field(3, "evaluationError", .text, "An error during evaluation."),
        ])
}

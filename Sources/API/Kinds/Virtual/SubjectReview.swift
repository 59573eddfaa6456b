import ResourceModel

extension ObjectSchema {
    static let selfSubjectReview = resource(
        "io.k8s.api.authentication.v1.SelfSubjectReview", "Returns the authenticated user.",
        [
            Field(2, "status", .object(.selfSubjectReviewStatus), "The result."),
        ])

    static let selfSubjectReviewStatus = ObjectSchema(
        "io.k8s.api.authentication.v1.SelfSubjectReviewStatus", "The authenticated user.",
        [
            Field(1, "userInfo", .object(.userInfo), "The user."),
        ])

    static let userInfo = ObjectSchema(
        "io.k8s.api.authentication.v1.UserInfo", "A user.",
        [
            Field(1, "username", .text, "The name."),
            Field(2, "uid", .text, "The user's UID."),
            Field(3, "groups", .list(.text), "The user's groups."),
            Field(4, "extra", .map(of: .list(.text)), "Extra attributes."),
        ])
}

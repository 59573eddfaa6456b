import ResourceModel

extension ObjectSchema {
    static let tokenReview = resource(
        "io.k8s.api.authentication.v1.TokenReview", "Authenticates a token.",
        [
            Field(2, "spec", .object(.tokenReviewSpec), "The token.", isRequired: true),
            Field(3, "status", .object(.tokenReviewStatus), "The result."),
        ])

    static let tokenReviewSpec = ObjectSchema(
        "io.k8s.api.authentication.v1.TokenReviewSpec", "The token to authenticate.",
        [
            Field(1, "token", .text, "The token."),
            Field(
                2, "audiences", .list(.text),
                "The accepted audiences. Defaults to the API server."),
        ])

    static let tokenReviewStatus = ObjectSchema(
        "io.k8s.api.authentication.v1.TokenReviewStatus", "The result of authentication.",
        [
            Field(1, "authenticated", .boolean, "Whether the token is valid."),
            Field(2, "user", .object(.userInfo), "The user."),
            Field(4, "audiences", .list(.text), "The audiences that matched."),
            Field(3, "error", .text, "Why authentication failed."),
        ])
}

import ResourceModel

extension ObjectSchema {
    static let tokenReview = resource(
        "io.k8s.api.authentication.v1.TokenReview", "Asks who shows a token.",
        [
            Field(2, "spec", .object(.tokenReviewSpec), "The token.", isRequired: true),
            Field(3, "status", .object(.tokenReviewStatus), "The answer."),
        ])

    static let tokenReviewSpec = ObjectSchema(
        "io.k8s.api.authentication.v1.TokenReviewSpec", "A token that somebody has shown.",
        [
            Field(1, "token", .text, "The token."),
            Field(2, "audiences", .list(.text), "Who asks; the API server if left out."),
        ])

    static let tokenReviewStatus = ObjectSchema(
        "io.k8s.api.authentication.v1.TokenReviewStatus", "Who shows a token.",
        [
            Field(1, "authenticated", .boolean, "Whether the token is known."),
            Field(2, "user", .object(.userInfo), "The user."),
            Field(4, "audiences", .list(.text), "Which of those who ask it is for."),
            Field(3, "error", .text, "Why it is not known."),
        ])
}

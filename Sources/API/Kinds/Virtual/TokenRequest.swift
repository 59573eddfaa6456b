import ResourceModel

extension ObjectSchema {
    static let tokenRequest = resource(
        "io.k8s.api.authentication.v1.TokenRequest", "Asks for a token of a service account.",
        [
            Field(2, "spec", .object(.tokenRequestSpec), "What is asked for.", isRequired: true),
            Field(3, "status", .object(.tokenRequestStatus), "The token."),
        ])

    static let tokenRequestSpec = ObjectSchema(
        "io.k8s.api.authentication.v1.TokenRequestSpec", "What a token is to be.",
        [
            Field(1, "audiences", .list(.text), "For whom it is; the API server if left out."),
            Field(4, "expirationSeconds", .int64, "How long it is valid.").keepingZero,
            Field(
                3, "boundObjectRef", .object(.boundObjectReference),
                "An object that it lasts no longer than."),
        ])

    static let boundObjectReference = ObjectSchema(
        "io.k8s.api.authentication.v1.BoundObjectReference", "An object that a token is bound to.",
        [
            Field(1, "kind", .text, "The kind."),
            Field(2, "apiVersion", .text, "The API version."),
            Field(3, "name", .text, "The name."),
            Field(4, "uid", .text, "The uid."),
        ])

    static let tokenRequestStatus = ObjectSchema(
        "io.k8s.api.authentication.v1.TokenRequestStatus", "A token.",
        [
            Field(1, "token", .text, "The token.", isRequired: true),
            Field(2, "expirationTimestamp", .time(isMicro: false), "When it ends."),
        ])
}

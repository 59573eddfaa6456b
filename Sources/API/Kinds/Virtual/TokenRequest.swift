import ResourceModel

extension ObjectSchema {
    static let tokenRequest = resource(
        "io.k8s.api.authentication.v1.TokenRequest", "Requests a ServiceAccount token.",
        [
            Field(2, "spec", .object(.tokenRequestSpec), "The request.", isRequired: true),
            Field(3, "status", .object(.tokenRequestStatus), "The token."),
        ])

    static let tokenRequestSpec = ObjectSchema(
        "io.k8s.api.authentication.v1.TokenRequestSpec", "The parameters of a token.",
        [
            Field(1, "audiences", .list(.text), "The audiences. Defaults to the API server."),
            Field(4, "expirationSeconds", .int64, "The lifetime in seconds.").keepingZero,
            Field(
                3, "boundObjectRef", .object(.boundObjectReference),
                "Deleting this object revokes the token."),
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
            Field(2, "expirationTimestamp", .time(isMicro: false), "When it expires."),
        ])
}

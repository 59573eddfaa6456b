package import HTTPClient

/// Why an S3 request failed. Never contains a credential.
package enum S3Error: Error, Sendable, Equatable, CustomStringConvertible {
    /// The location, endpoint or credentials are invalid; nothing was sent.
    case configuration(String)
    case transport(HTTPFailure)
    /// The service's error, with its code, such as `NoSuchKey`.
    case response(status: Int, code: String, message: String)
    /// The response is not what S3 specifies.
    case malformed(String)
    /// The service of an `S3Role` gave no credentials.
    case role(String, String, isTransient: Bool)
    /// The caller cancelled.
    case stopped

    /// Besides overload: a body damaged on its way, and a conflict with a concurrent request.
    private static let transientCodes: Set<String> = [
        "RequestTimeout", "SlowDown", "InternalError", "ServiceUnavailable", "BadDigest",
        "IncompleteBody", "OperationAborted", "ConditionalRequestConflict",
    ]

    /// Whether the object is missing. A missing bucket is a different mistake.
    package var isNotFound: Bool {
        guard case .response(404, let code, _) = self else { return false }
        return code != "NoSuchBucket"
    }

    /// Whether the credentials are valid, and a policy or a retention lock forbids the request.
    package var isDenied: Bool {
        guard case .response(_, let code, _) = self else { return false }
        return ["AccessDenied", "ObjectLockedByBucketPolicy", "RetentionPolicyNotMet"].contains(
            code)
    }

    /// Whether the same request may succeed later.
    package var isTransient: Bool {
        switch self {
        case .transport(let failure):
            switch failure {
            case .unknownHost, .refused, .unreachable, .timedOut, .lost: true
            default: false
            }
        case .response(let status, let code, _):
            [408, 429, 500, 502, 503, 504].contains(status)
                || Self.transientCodes.contains(code)
        case .role(_, _, let isTransient): isTransient
        case .configuration, .malformed, .stopped: false
        }
    }

    package var description: String {
        switch self {
        case .configuration(let reason): reason
        case .transport(let failure): failure.description
        case .response(let status, let code, let message):
            [code, message].filter { !$0.isEmpty }.map { $0 + ": " }.joined() + "HTTP \(status)"
        case .malformed(let reason): "invalid S3 response: \(reason)"
        case .role(let service, let reason, _): "cannot get credentials from \(service): \(reason)"
        case .stopped: "cancelled"
        }
    }
}

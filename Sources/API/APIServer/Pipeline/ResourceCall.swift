internal import Primitives
internal import ResourceModel

/// A request for a resource.
struct ResourceCall: Sendable {
    /// What is addressed.
    let address: ResourceAddress
    /// The resource there.
    let resource: ServedResource
    /// The request.
    let request: HTTPRequest
    /// Who makes it.
    let user: UserInfo
    /// The store, with objects converted to and from the version that is addressed.
    let store: ObjectStore
    let warnings: ResponseWarnings = ResponseWarnings()

    /// Its kind.
    var kind: KindDefinition {
        _read { yield resource.kind }
    }
    /// The name in the address; empty for the collection.
    var name: String { address.name ?? "" }
    /// The key of the object in the address.
    var key: Bytes { resource.keys.key(namespace: address.namespace, name: name) }
}

/// What a handler has made of a request.
enum Outcome {
    case answer(Answer)
    /// The handler writes to the stream from now on.
    case stream
}

extension Answer {
    /// A refusal as a Status.
    init(_ failure: APIFailure) {
        self.init(status: failure.code, body: failure.status.encoded + [UInt8(ascii: "\n")])
        if let seconds = failure.details?.retryAfterSeconds, seconds > 0 {
            headers.append(("retry-after", "\(seconds)"))
        }
    }
}

package import Primitives
package import ResourceModel

/// A request for a resource.
package struct ResourceCall: Sendable {
    /// What is addressed.
    package let address: ResourceAddress
    /// The resource there.
    package let resource: ServedResource
    /// The request.
    package let request: HTTPRequest
    /// Who makes it.
    package let user: UserInfo
    /// The store, with objects converted to and from the version that is addressed.
    let store: ObjectStore
    let warnings: ResponseWarnings = ResponseWarnings()

    package init(
        address: ResourceAddress, resource: ServedResource, request: HTTPRequest, user: UserInfo,
        store: ObjectStore
    ) {
        self.address = address
        self.resource = resource
        self.request = request
        self.user = user
        self.store = store
    }

    /// Its kind.
    package var kind: KindDefinition {
        _read { yield resource.kind }
    }
    /// The name in the address; empty for the collection.
    package var name: String { address.name ?? "" }
    /// The key of the object in the address.
    package var key: Bytes { resource.keys.key(namespace: address.namespace, name: name) }
}

/// What a handler has made of a request.
package enum Outcome {
    case answer(Answer)
    /// The handler writes to the stream from now on.
    case stream
}

extension Answer {
    /// A refusal as a Status.
    package init(_ failure: APIFailure) {
        self.init(status: failure.code, body: failure.status.encoded + [UInt8(ascii: "\n")])
        if let seconds = failure.details?.retryAfterSeconds, seconds > 0 {
            headers.append(("retry-after", "\(seconds)"))
        }
    }
}

public import APIClient
public import Planning
public import ResourceModel
internal import Synchronization

/// An API server in memory, for tests: discovery, CRDs, resource versions, generations, the status
/// subresource, merge patches, server-side apply, finalizers and garbage collection. It defaults and
/// validates as the server does, serves no watch, and runs no other controller.
public final class InMemoryAPI: APITransport {
    let store: Mutex<ObjectStore> = Mutex(ObjectStore())

    public init() {}

    /// Sorted by kind, namespace and name.
    public var objects: [Resource] {
        store.withLock { $0.objects }.sorted { $0.key < $1.key }.map { Resource($0.value) }
    }

    public subscript(reference: ObjectReference) -> Resource? {
        store.withLock { $0.objects[reference] }.map(Resource.init)
    }

    public func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        store.withLock { store in
            do throws(APIFailure) {
                return Response(status: 200, try store.respond(to: request))
            } catch {
                return Response(status: error.code, error.status)
            }
        }
    }
}

private final class Response: APIAnswer {
    let status: Int
    private let unread: Mutex<[UInt8]?>

    init(status: Int, _ body: JSON) {
        self.status = status
        unread = Mutex(body.encoded)
    }

    func next() async throws(APIFailure) -> [UInt8]? { unread.withLock { $0.take() } }
    func close() {}
}

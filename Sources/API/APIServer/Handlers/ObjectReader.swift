internal import NIOCore
internal import Primitives
internal import ResourceModel

/// Get, list and watch.
package struct ObjectReader: Sendable {
    package let registry: ResourceRegistry
    let caches: NIOLoopBound<CacheDirectory>
    package let encoder: ResponseEncoder
    let surroundings: ServerEnvironment
    let writeQueues: WriteQueues

    var loop: any EventLoop { caches.eventLoop }

    /// One object.
    func get(_ call: ResourceCall) async throws(APIFailure) -> Answer {
        let view = try encoder.view(call)
        let wanted = try call.request.query.resourceVersion() ?? 0
        guard let object = try await call.store.object(call.key) else {
            throw .notFound(call.kind, call.name)
        }
        guard object.checked.isReadable else {
            let key = String(decoding: call.key, as: UTF8.self)
            throw .internalError("the stored value is not an object: key \(key)")
        }
        if wanted > 0 {
            let current = try await call.store.revision(of: call.resource.keys)
            guard wanted <= current.rawValue else {
                throw .tooLargeResourceVersion(wanted, current: current.rawValue)
            }
        }
        return Answer(body: view.bytes(of: object) + [UInt8(ascii: "\n")])
    }
}

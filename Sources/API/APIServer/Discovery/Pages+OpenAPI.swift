internal import Primitives
internal import ResourceModel
internal import Synchronization

/// The last Swagger document that was served, in each encoding that was asked for.
final class SwaggerCache: Sendable {
    struct Entry: Sendable {
        /// What it was made from.
        var sources: String
        var bytes: Bytes
        var tag: String
    }

    /// By whether it is protobuf.
    let entries: Mutex<[Bool: Entry]> = Mutex([:])
}

extension Pages {
    private static let protobufType: String =
        "application/com.github.proto-openapi.spec.v2.v1.0+protobuf"

    /// `/openapi/v2`: one document for all groups.
    func openAPIV2(_ request: HTTPRequest) async -> Answer {
        let isProtobuf: Bool = request.header("accept")?.contains("proto-openapi.spec.v2") == true
        var remote: [(place: String, bytes: Bytes)] = []
        for (place, service) in aggregation.availableServices {
            guard let bytes = await aggregation.document(at: "/openapi/v2", of: service) else {
                continue
            }
            remote.append((place, bytes))
        }
        let sources: String =
            "\(registry.generation)"
            + remote.map { $0.place + OpenAPIDocument.hash(of: $0.bytes) }.joined()
        // Under the lock, so that clients that come together wait for one document.
        let entry: SwaggerCache.Entry = swagger.entries.withLock { entries in
            if let known = entries[isProtobuf], known.sources == sources { return known }
            var document: SwaggerDocument = SwaggerDocument(
                resources: registry.contents.resources, table: registry.table)
            for (place, bytes) in remote {
                // What is no JSON describes nothing.
                if let other = try? JSON(parsing: bytes) {
                    document.merge(other, below: "/\(place)/")
                }
            }
            let bytes: Bytes =
                isProtobuf ? SwaggerProtobuf.encode(document.json) : document.json.encoded
            let made: SwaggerCache.Entry = SwaggerCache.Entry(
                sources: sources, bytes: bytes, tag: "\"\(OpenAPIDocument.hash(of: bytes))\"")
            entries[isProtobuf] = made
            return made
        }
        let isKnown: Bool = request.header("if-none-match") == entry.tag
        return Answer(
            status: isKnown ? 304 : 200,
            contentType: isProtobuf ? Self.protobufType : "application/json",
            headers: [("etag", entry.tag), ("vary", "Accept")], body: isKnown ? [] : entry.bytes)
    }

    /// `/openapi/v3`: the index, or the document of a group and version.
    func openAPIV3(_ path: [String]) async throws(APIFailure) -> Answer {
        if path.isEmpty { return Answer(body: await openAPIIndex().encoded) }
        let place: String = path.joined(separator: "/")
        if let remote = aggregation.availableServices.first(where: { $0.place == place }) {
            guard
                let bytes = await aggregation.document(
                    at: "/openapi/v3/" + place, of: remote.service)
            else { throw .pageNotFound }
            return Answer(body: bytes)
        }
        let isCore: Bool = path[0] == "api"
        guard path.count == (isCore ? 2 : 3), isCore || path[0] == "apis",
            let document = registry.document(
                group: isCore ? "" : path[1], version: path[path.count - 1])
        else { throw .pageNotFound }
        return Answer(
            headers: [("etag", "\"\(document.hash)\""), ("vary", "Accept")], body: document.bytes)
    }

    private func openAPIIndex() async -> JSON {
        var paths: JSONObject = JSONObject()
        func add(_ place: String, hash: String) {
            paths[place] = ["serverRelativeURL": .string("/openapi/v3/\(place)?hash=\(hash)")]
        }
        for group in registry.contents.groups {
            for version in group.versions {
                guard let document = registry.document(group: group.name, version: version) else {
                    continue
                }
                add(
                    group.name.isEmpty ? "api/\(version)" : "apis/\(group.name)/\(version)",
                    hash: document.hash)
            }
        }
        for (place, service) in aggregation.availableServices {
            guard let bytes = await aggregation.document(at: "/openapi/v3/" + place, of: service)
            else { continue }
            add(place, hash: OpenAPIDocument.hash(of: bytes))
        }
        return ["paths": .object(paths)]
    }
}

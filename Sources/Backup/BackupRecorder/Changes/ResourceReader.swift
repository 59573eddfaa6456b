internal import APIClient
internal import BackupPlan
internal import Objects
internal import Primitives
internal import ResourceModel

/// Reads one resource from the API, in the form that the mirror keeps.
struct ResourceReader: Sendable {
    /// Without a value, a deletion.
    typealias Change = (key: Bytes, value: Bytes?, fingerprint: UInt64)

    let resource: RecordedResource
    let scope: RecordingScope
    let transport: any APITransport
    /// Whether the transport asks for metadata alone, so that changes have no values.
    let isMetadata: Bool

    func open(_ query: String) async throws(APIFailure) -> any APIAnswer {
        let single: String? = scope.namespaces.count == 1 ? scope.namespaces[0] : nil
        // An excluded Namespace is recorded, so that a restore knows to leave out its objects.
        let selector: String =
            resource.name == "namespaces"
            ? "" : "&labelSelector=" + ObjectClient.escaped(Resource.backupExclusion + "!=true")
        return try await ObjectClient(transport, manager: "").stream(
            resource.path(in: single) + "?" + query + selector)
    }

    private func page(after token: String?) async throws(APIFailure) -> Bytes? {
        guard let token else { return nil }
        return try await open(
            "limit=500" + (token.isEmpty ? "" : "&continue=" + ObjectClient.escaped(token))
        ).body()
    }

    /// The server's present resourceVersion; nil if it is not a number.
    func version() async throws(APIFailure) -> Int64? {
        StoredObject(try await open("limit=1&timeoutSeconds=10").body())?
            .value(at: "metadata.resourceVersion").stringValue.flatMap { Int64($0) }
    }

    func watch(from version: String, seconds: Int) async throws(APIFailure) -> ObjectWatch {
        ObjectWatch(
            try await open(
                ObjectWatch.query(after: version) + "&timeoutSeconds=\(seconds)"))
    }

    /// Takes a second.
    func isUnchanged(since version: String) async throws -> Bool {
        let events: ObjectWatch = try await watch(from: version, seconds: 1)
        defer { events.close() }
        while let event = try await events.next() {
            guard case .bookmark = event else { return false }
        }
        return !Task.isCancelled
    }

    /// Visits each page.
    /// - Returns: the resourceVersion of the list.
    func list(_ visit: ([Change]) throws -> Void) async throws -> String {
        var (next, version): (Bytes?, String) = (try await page(after: ""), "")
        while let bytes = next {
            // The server prepares the next page while this one is parsed.
            let token: String =
                StoredObject(bytes)?.value(at: "metadata.continue").stringValue ?? ""
            async let following: Bytes? = page(after: token.isEmpty ? nil : token)
            guard let list = try? JSON(parsing: bytes), list["metadata"] != nil else {
                throw APIFailure.serviceUnavailable("the response is not a list")
            }
            version = list["metadata"]["resourceVersion"].stringValue ?? ""
            try visit(
                (list["items"].arrayValue ?? []).compactMap { change(of: $0, isDeleted: false) })
            next = try await following
        }
        guard !version.isEmpty else {
            throw APIFailure.serviceUnavailable("its list has no resourceVersion")
        }
        return version
    }

    /// Nil for an object outside the scope.
    func change(of item: JSON, isDeleted: Bool) -> Change? {
        guard let own = item["metadata"]["name"].stringValue else { return nil }
        let place: ObjectName = ObjectName(
            kind: resource.name,
            namespace: resource.isNamespaced
                ? item["metadata"]["namespace"].stringValue : nil,
            name: own)
        guard scope.includes(place) else { return nil }
        let (key, fingerprint): (Bytes, UInt64) = (
            Bytes(place.key.utf8), Self.fingerprint(item["metadata"])
        )
        guard !isDeleted, !isMetadata else { return (key, nil, fingerprint) }
        // The items of a built-in list do not say what they are.
        var object: JSON = item
        object["apiVersion"] = .string(resource.apiVersion)
        object["kind"] = .string(resource.kind)
        return (key, StoredObject.encode(object).bytes, fingerprint)
    }

    /// Names one version of an object, by FNV-1a; never zero. The times of its writes count, since a
    /// restored etcd gives out its revisions again.
    static func fingerprint(_ metadata: JSON?) -> UInt64 {
        let parts: [JSON?] =
            [metadata["resourceVersion"]]
            + (metadata["managedFields"].arrayValue ?? []).map { $0["time"] } + [metadata["uid"]]
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        for part in parts {
            for byte in (part.stringValue ?? "").utf8 {
                hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3
            }
        }
        return max(1, hash)
    }
}

internal import APIClient
internal import BackupService
internal import Backups
internal import Logging
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// Keeps one resource of the mirror current, with one watch. Unlike an informer it holds no objects,
/// and resumes at a resource version of an earlier process.
struct ResourceFollower {
    /// A server sends a bookmark every minute.
    private static let silenceMilliseconds: Int64 = 75_000

    private let watch: ClusterWatch
    private var position: Position
    private var wasListed: Bool
    /// When the mirror was last known to be current.
    private var current: Int64
    private var saved: Int64 = 0

    private var name: String { position.resource.name }

    init(_ resource: RecordedResource, of watch: ClusterWatch) {
        self.watch = watch
        let known: Position? = watch.mirror.positions[resource.name]
        position =
            known.flatMap { $0.resource == resource ? $0 : nil } ?? Position(resource, at: "")
        wasListed = known != nil
        current = BackupService.now
    }

    /// Runs until the resource is gone or the task is cancelled; with `--once`, until it is listed.
    /// - Throws: if the scratch file fails.
    mutating func run() async throws {
        var failures: Int = 0
        defer { watch.didTry(name) }
        while !Task.isCancelled {
            let began: Int64 = BackupService.now
            do {
                if position.resourceVersion.isEmpty { try await list() }
                watch.didTry(name)
                guard watch.isContinuous else {
                    return watch.cover { $0.regain(name, at: BackupService.now) }
                }
                try await follow()
                failures = 0
            } catch let failure as APIFailure {
                guard !Task.isCancelled else { return }
                if BackupService.now - began > 10_000 { failures = 0 }
                failures += 1
                guard try await recover(from: failure, failures: failures) else { return }
            }
            // A server that ends each watch at once must not be flooded.
            if BackupService.now - began < 100 { try? await Task.sleep(for: .milliseconds(100)) }
        }
    }

    /// - Returns: whether to try again.
    private mutating func recover(from failure: APIFailure, failures: Int) async throws -> Bool {
        if failure.code == 404 {
            guard let served = await watch.rediscover(position.resource) else {
                try watch.mirror.forget(name)
                watch.cover { $0.regain(name, at: BackupService.now) }
                return false
            }
            if served != position.resource { position = Position(served, at: "") }
        }
        if wasListed || failure.code != 403 { watch.cover { $0.lose(name, since: current) } }
        if failure.needsRelist {
            position.resourceVersion = ""
            if failures < 3 { return true }
        }
        let reason: String = failure.code == 403 ? ClusterWatch.forbidden : failure.message
        watch.cover { $0.unreadable[name] = reason }
        if failure.code == 403 || failures >= 3 {
            watch.didTry(name)
            guard watch.isContinuous else { return false }
        }
        let pause: Duration =
            failure.code == 403 ? .seconds(15) : .milliseconds(min(5_000, 100 << min(failures, 6)))
        return (try? await Task.sleep(for: pause)) != nil
    }

    private func open(_ query: String) async throws(APIFailure) -> any APIAnswer {
        let single: String? = watch.scope.namespaces.count == 1 ? watch.scope.namespaces[0] : nil
        let answer: any APIAnswer = try await watch.transport.send(
            APIRequest("GET", position.resource.path(in: single) + "?" + query))
        guard answer.status != 200 else { return answer }
        // A proxy may respond with something other than a Status.
        throw (try? JSON(parsing: try await answer.body())).flatMap { APIFailure(status: $0) }
            ?? APIFailure(answer.status, .unknown, "the server returned HTTP \(answer.status)")
    }

    private func page(after token: String?) async throws(APIFailure) -> Bytes? {
        guard let token else { return nil }
        return try await open(
            "limit=500" + (token.isEmpty ? "" : "&continue=" + ObjectClient.escaped(token))
        ).body()
    }

    private mutating func list() async throws {
        await watch.beginList()
        defer { watch.endList() }
        var gone: Set<Bytes> = watch.mirror.keys(of: name)
        var (next, version): (Bytes?, String) = (try await page(after: ""), "")
        // After a crash in between, neither the old position nor the new one fits the objects.
        if wasListed { try watch.mirror.apply([], of: name, reaching: position) }
        while let bytes = next {
            // The server prepares the next page while this one is parsed.
            let token: String =
                StoredObject(bytes)?.value(at: "metadata.continue").stringValue ?? ""
            async let following: Bytes? = { [self] in
                try await page(after: token.isEmpty ? nil : token)
            }()
            guard let list = try? JSON(parsing: bytes), list["metadata"] != nil else {
                throw APIFailure.serviceUnavailable("the response is not a list")
            }
            version = list["metadata"]["resourceVersion"].stringValue ?? ""
            let changes: [(key: Bytes, value: Bytes?)] = (list["items"].arrayValue ?? []).compactMap
            {
                change(of: $0, isDeleted: false)
            }
            if !gone.isEmpty { gone.subtract(changes.lazy.map(\.key)) }
            try watch.mirror.apply(changes, of: name)
            next = try await following
        }
        guard !version.isEmpty else {
            throw APIFailure.serviceUnavailable("its list has no resourceVersion")
        }
        position.resourceVersion = version
        try watch.mirror.apply(gone.map { ($0, nil) }, of: name, reaching: position)
        (wasListed, current) = (true, BackupService.now)
        watch.noteChange(of: name)
    }

    private mutating func follow() async throws {
        let events: ObjectWatch = ObjectWatch(
            try await open(
                "watch=true&allowWatchBookmarks=true&resourceVersion="
                    + ObjectClient.escaped(position.resourceVersion)))
        defer { events.close() }
        watch.cover { coverage in
            if BackupService.now - current > 1_000 { coverage.lose(name, since: current) }
            coverage.regain(name, at: BackupService.now)
        }
        var heard: Int64 = BackupService.now
        defer {
            let now: Int64 = BackupService.now
            current = now - heard > Self.silenceMilliseconds ? heard : now - 500
        }
        while let event = try await events.next() {
            heard = BackupService.now
            switch event {
            case .added(let object), .modified(let object): try record(object, isDeleted: false)
            case .deleted(let object): try record(object, isDeleted: true)
            case .bookmark(let version) where version > 0:
                position.resourceVersion = "\(version)"
                // Each costs a segment. An old position costs one more list after a restart, at worst.
                guard heard - saved > 600_000 else { continue }
                try watch.mirror.apply([], of: name, reaching: position)
                saved = heard
            case .bookmark: break
            }
        }
    }

    private mutating func record(_ object: JSON, isDeleted: Bool) throws {
        position.resourceVersion = object["metadata"]["resourceVersion"].stringValue ?? ""
        guard let change = change(of: object, isDeleted: isDeleted) else { return }
        try watch.mirror.apply([change], of: name, reaching: position)
        watch.noteChange(of: name)
    }

    /// Nil for an object outside the scope.
    private func change(of item: JSON, isDeleted: Bool) -> (key: Bytes, value: Bytes?)? {
        guard let own = item["metadata"]["name"].stringValue else { return nil }
        let place: ObjectName = ObjectName(
            kind: name,
            namespace: position.resource.isNamespaced
                ? item["metadata"]["namespace"].stringValue : nil,
            name: own)
        guard watch.scope.includes(place) else { return nil }
        guard !isDeleted else { return (Bytes(place.key.utf8), nil) }
        // The items of a built-in list do not say what they are.
        var object: JSON = item
        object["apiVersion"] = .string(position.resource.apiVersion)
        object["kind"] = .string(position.resource.kind)
        return (Bytes(place.key.utf8), StoredObject.encode(object).bytes)
    }
}

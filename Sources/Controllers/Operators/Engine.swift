package import APIClient
package import Logging
package import Planning
internal import Reconciliation
package import ResourceModel

/// The part of an operator that has no tasks or timers: it keeps the cache, says what a change
/// affects, and reconciles one object. The runtime drives it concurrently, the test kit from a seed.
package struct Engine: Sendable {
    package struct Work: Hashable, Sendable {
        package var controller: Int
        package var key: ObjectKey

        package init(controller: Int, key: ObjectKey) {
            self.controller = controller
            self.key = key
        }
    }

    package enum Outcome: Sendable {
        case done
        case requeue(after: Duration)
        case failed(String)
    }

    package let controllers: [any Controller]
    package let kinds: [GroupVersionKind]
    package let client: KubernetesClient
    private let routes: [Route]
    package let cache: Cache
    private let recorder: EventRecorder
    private let clockwork: Clockwork
    private let log: Logger

    /// What a controller listens to.
    private struct Route: Sendable {
        var kind: GroupVersionKind
        var isNamespaced: Bool
        var owns: [GroupVersionKind]
        var watches: [Watch]

        init<Driver: Controller>(_ controller: Driver) {
            kind = Driver.Kind.groupVersionKind
            isNamespaced = Driver.Kind.isNamespaced
            owns = controller.owns
            watches = controller.watches
        }

        var kinds: [GroupVersionKind] { [kind] + owns + watches.map(\.kind) }
    }

    package init(
        _ controllers: [any Controller], transport: any APITransport, instance: String,
        clockwork: Clockwork, log: Logger
    ) {
        self.controllers = controllers
        self.clockwork = clockwork
        self.log = log
        routes = controllers.map { Route($0) }
        kinds = Set(routes.flatMap(\.kinds)).sorted { $0.description < $1.description }
        cache = Cache(
            kinds: kinds,
            selectors: controllers.reduce(into: [:]) {
                $0.merge($1.selectors) { first, _ in first }
            })
        var client: KubernetesClient = KubernetesClient(transport, manager: "")
        client.cache = cache
        self.client = client
        recorder = EventRecorder(
            client: ObjectClient(transport, manager: ""), instance: instance, clockwork: clockwork,
            log: log)
    }

    /// - Throws: if two controllers want different parts of a kind, or a selector names no cached kind.
    package static func checkSelectors(of controllers: [any Controller]) throws {
        for controller in controllers {
            for (kind, selector) in controller.selectors {
                let readers: [any Controller] = controllers.filter {
                    Route($0).kinds.contains(kind)
                }
                guard readers.contains(where: { $0.name == controller.name }) else {
                    throw OperatorError(
                        "\(controller.name) has a selector for \(kind), which it does not read")
                }
                guard let other = readers.first(where: { $0.selectors[kind] != selector }) else {
                    continue
                }
                throw OperatorError(
                    "\(controller.name) and \(other.name) share the cache of \(kind): give them the same selector"
                )
            }
        }
    }

    /// The CRDs of the controllers' custom resources.
    package static func definitions(of controllers: [any Controller]) throws -> [JSON] {
        func definition<Driver: Controller>(_ controller: Driver) throws -> JSON? {
            try (Driver.Kind.self as? any CustomResource.Type)?.definition()
        }
        var definitions: [JSON] = []
        for controller in controllers {
            guard let new = try definition(controller), !definitions.contains(new) else { continue }
            definitions.append(new)
        }
        return definitions
    }

    /// Takes a list. It may be older than the cache: the server may have been restored.
    /// - Parameter namespace: the one that was listed; empty for all.
    package func replace(
        _ kind: GroupVersionKind, with entries: [CacheEntry], version: Int64, namespace: String = ""
    ) -> [Work] {
        cache.update(kind) { cached in
            var fresh: KindCache = KindCache()
            (fresh.position, fresh.namespace) = (version, namespace)
            for var entry in entries {
                if let old = cached[entry.key], old.uid == entry.uid, old.version <= entry.version {
                    entry.applied = old.applied
                }
                fresh.put(entry)
            }
            cached = fresh
        }
        return routes.indices.filter { routes[$0].kinds.contains(kind) }.flatMap { index in
            cache.keys(of: routes[index].kind).map { Work(controller: index, key: $0) }
        }
    }

    /// Takes a watch event.
    package func observe(_ object: Resource, of kind: GroupVersionKind, isDeleted: Bool) -> [Work] {
        let entry: CacheEntry = CacheEntry(object)
        let old: CacheEntry?? = cache.update(kind) { cached in
            let old: CacheEntry? = cached[entry.key]
            cached.position = max(cached.position, entry.version)
            // The response to a later write may be there already.
            guard old?.version ?? 0 <= entry.version else { return nil }
            if isDeleted || !cache.selects(object) {
                cached.remove(entry.key)
            } else {
                cached.put(entry)
            }
            return old?.version == entry.version ? nil : old
        }
        let states: [Resource] = [(old ?? nil)?.resource, object].compactMap { $0 }
        return routes.indices.flatMap { index in
            Set(states.flatMap { keys(affectedBy: $0, of: kind, routes[index]) }).sorted()
                .map { Work(controller: index, key: $0) }
        }
    }

    private func keys(
        affectedBy object: Resource, of kind: GroupVersionKind, _ route: Route
    ) -> [ObjectKey] {
        var keys: [ObjectKey] = kind == route.kind ? [object.key] : []
        if route.owns.contains(kind), let owner = object.controller,
            owner.kind?.groupKind == route.kind.groupKind
        {
            keys.append(ObjectKey(route.isNamespaced ? object.namespace : "", owner.name))
        }
        for watch in route.watches where watch.kind == kind {
            do {
                keys += try watch.keys(object, cache)
            } catch {
                log.error(
                    "watch mapping failed",
                    metadata: ["object": "\(object.reference)", "error": "\(Self.text(error))"])
            }
        }
        return keys
    }

    package func reconcile(_ work: Work) async -> Outcome {
        let route: Route = routes[work.controller]
        guard let resource = try? cache.get(route.kind, work.key) else { return .done }
        let controller: any Controller = controllers[work.controller]
        var client: KubernetesClient = client
        client.manager = controller.name
        var log: Logger = log
        log[metadataKey: "controller"] = "\(client.manager)"
        log[metadataKey: "object"] = "\(work.key)"
        let context: Context = Context(
            resource, owns: route.owns, client: client, cache: cache, recorder: recorder, log: log)
        do {
            try await controller.pass(over: resource, now: clockwork.wall(), context)
            return context.requeueDelay.map { .requeue(after: $0) } ?? .done
        } catch {
            let message: String = Self.text(error)
            if !Task.isCancelled, !Self.isRace(error, resource) {
                log.warning("reconcile failed", metadata: ["error": "\(message)"])
                await context.event(.warning, reason: "ReconcileFailed", message: message)
            }
            return .failed(message)
        }
    }

    /// Whether the error only says that the cache was behind.
    private static func isRace(_ error: any Error, _ subject: Resource) -> Bool {
        guard let failure = error as? APIFailure else { return false }
        return (failure.reason == .conflict && failure.details?.causes.isEmpty != false)
            || (failure.reason == .notFound && failure.details?.name == subject.name)
    }

    package static func text(_ error: any Error) -> String {
        (error as? APIFailure)?.message ?? "\(error)"
    }
}

extension Controller {
    /// One reconcile with what surrounds it: decoding, the finalizer, and writing back.
    fileprivate func pass(over cached: Resource, now: WallTime, _ context: Context) async throws {
        let isHeld: Bool = finalizer.map { cached.finalizers.contains($0) } ?? false
        guard isHeld || !cached.isTerminating else { return }
        var object: Object<Kind>
        do {
            object = try Object(cached, now: now)
        } catch {
            // Only a change of the object can help, and that reconciles it again.
            context.log.warning("object does not decode", metadata: ["error": "\(error)"])
            return await context.event(.warning, reason: "DecodeFailed", message: "\(error)")
        }
        if let finalizer, !isHeld {
            let held: Resource = try await context.set(cached.finalizers + [finalizer], on: cached)
            object = try Object(held, now: now)
        }
        do {
            if cached.isTerminating {
                try await finalize(&object, context: context)
            } else {
                try await reconcile(&object, context: context)
                if prunes { try await context.prune() }
            }
        } catch {
            // The reconciler's error is the one to report, and its retry saves the status again.
            _ = try? await context.saveStatus(of: try object.encoded(), over: object.resource)
            throw error
        }
        let wanted: JSON = try object.encoded()
        var current: Resource = object.resource
        if wanted["spec"] != current.json["spec"] {
            current = try await context.client.update(wanted)
        }
        current = try await context.saveStatus(of: wanted, over: current)
        if cached.isTerminating, context.requeueDelay == nil {
            _ = try await context.set(current.finalizers.filter { $0 != finalizer }, on: current)
        }
    }
}

extension Context {
    fileprivate func set(_ finalizers: [String], on object: Resource) async throws -> Resource {
        let metadata: JSON = [
            "resourceVersion": .string(object.resourceVersion),
            "finalizers": .array(finalizers.map(JSON.string)),
        ]
        return try await client.patch(object.reference, ["metadata": metadata])
    }

    fileprivate func saveStatus(of wanted: JSON, over current: Resource) async throws -> Resource {
        guard wanted["status"] != current.json["status"] else { return current }
        var object: JSON = current.json
        object["status"] = wanted["status"]
        return try await client.updateStatus(object)
    }
}

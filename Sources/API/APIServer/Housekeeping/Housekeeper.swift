internal import Logging
internal import NIOCore
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// What the server does without being asked: it serves the resources of the
/// CustomResourceDefinitions that are there, empties namespaces and definitions that are to be
/// deleted, and lets them go. Each step may be repeated, and by several servers at once.
struct Housekeeper: Sendable {
    /// What passes before work that could not be finished is tried again.
    static let pause = Duration.milliseconds(500)

    let service: APIService
    /// Wakes the work, beside the watch of the store.
    let wakes: AsyncStream<Void>

    /// Serves what is there, then looks again whenever woken. Runs until its task is cancelled.
    func run() async {
        for await _ in wakes {
            while !Task.isCancelled, await !step() {
                // Cancelled while asleep: the loop ends.
                try? await service.surroundings.clock.sleep(for: Self.pause)
            }
        }
    }

    /// One look at everything; answers whether nothing is left to do for now.
    private func step() async -> Bool {
        do throws(APIFailure) {
            let areDefinitionsDone = try await tendDefinitions()
            service.metrics.forgetResources(except: service.registry.contents)
            let areNamespacesDone = try await tendNamespaces()
            return areDefinitionsDone && areNamespacesDone
        } catch {
            service.log.warning(
                "housekeeping failed; retrying", metadata: ["reason": "\(error.message)"])
            return false
        }
    }

    /// Serves exactly the definitions that are there, and empties those that are to be deleted.
    func tendDefinitions() async throws(APIFailure) -> Bool {
        guard let resource = service.registry.definitions else { return true }
        var isDone = true
        var present: Set<String> = []
        var conflicting: [(definition: JSON, revision: Revision)] = []
        let (found, revision) = try await all(resource)
        for object in found.map(ObjectStore.object) {
            guard let definition = readable(object, resource) else { continue }
            let name = definition["metadata"]["name"].stringValue ?? ""
            present.insert(name)
            await service.observer.serve(definition, at: object.revision)
            if definition["metadata"]["deletionTimestamp"] != nil {
                isDone = try await clean(definition, name, object, resource) && isDone
            } else if Conditions(of: definition)["NamesAccepted"]["status"] == "False" {
                conflicting.append((definition, object.revision))
            }
        }
        for name in service.registry.customDefinitions.subtracting(present) {
            // Of one that was made since, more is known than this list says.
            await service.observer.unserve(name, at: revision)
        }
        for (definition, revision) in conflicting {
            let name = Resource(definition).name
            let next = DefinitionStatus.accepted(
                definition, beside: service.registry.acceptedNames(beside: name),
                nowSeconds: service.surroundings.now())
            guard next != definition else { continue }
            // One at a time, since two may wait for the same name. The write wakes the next step.
            return try await replace(next, revision, resource, name) != nil && isDone
        }
        return isDone
    }

    /// Deletes the objects of a definition, says so in its status, then takes its finalizer away.
    private func clean(
        _ definition: JSON, _ name: String, _ object: VersionedObject, _ resource: ServedResource
    ) async throws(APIFailure) -> Bool {
        let finalizers = definition["metadata"]["finalizers"].arrayValue ?? []
        guard finalizers.contains(.string(DefinitionStatus.cleanupFinalizer)) else { return true }
        // Its objects go also where none of its versions is served.
        var whole = definition
        whole["spec"]["versions"]?.withItems { versions in
            for index in versions.indices { versions[index]["served"] = true }
        }
        let read = CustomDefinition(whole, metadata: service.registry.metadataSchema)
        if let first = read.resources.first {
            guard try await empty(first, namespace: nil).isEmpty else { return false }
        }
        // Whoever watches the objects may not hear of the last ones, and cannot ask for them once
        // the definition is gone: what they owned would stay.
        var next = DefinitionStatus.emptied(
            definition, nowSeconds: service.surroundings.now())
        var revision = object.revision
        if next != definition {
            guard let told = try await replace(next, revision, resource, name) else { return false }
            revision = told
        }
        let rest = finalizers.filter { $0 != .string(DefinitionStatus.cleanupFinalizer) }
        next["metadata", default: .emptyObject]["finalizers"] = rest.isEmpty ? nil : .array(rest)
        // Who hears that the definition is gone must find nothing served. What a request still has
        // to say of the state that was read here is no news after that.
        if Deletion.isDue(next) { await service.observer.unserve(name, at: revision.next) }
        return try await replace(next, revision, resource, name) != nil
    }

    /// Empties namespaces that are to be deleted, and lets them go.
    func tendNamespaces() async throws(APIFailure) -> Bool {
        let name = GroupName("namespaces", group: "")
        guard let resource = service.registry.contents.stored(name),
            service.facts.features.contains(.namespaceDeletion)
        else { return true }
        var isDone = true
        for object in try await all(resource).found.map(ObjectStore.object) {
            guard let namespace = readable(object, resource) else { continue }
            guard namespace["metadata"]["deletionTimestamp"] != nil else { continue }
            isDone = try await remove(namespace, object, resource) && isDone
        }
        return isDone
    }

    private func remove(
        _ namespace: JSON, _ object: VersionedObject, _ resource: ServedResource
    ) async throws(APIFailure) -> Bool {
        let name = namespace["metadata"]["name"].stringValue ?? ""
        let finalizers = namespace["spec"]["finalizers"].arrayValue ?? []
        guard finalizers.contains("kubernetes") else { return true }
        // Each resource once. The version in which it is stored need not be served.
        let resources = service.registry.contents.resources.filter {
            $0.kind.isNamespaced && !$0.isVirtual && $0.kind.version == $0.versions.first
        }
        // Pods keep their NetworkPolicies, Secrets and accounts until they are gone (KEP-5080).
        let pods = resources.filter { $0.kind.group.isEmpty && $0.kind.resource == "pods" }
        var remains = await remains(afterEmptying: pods, in: name)
        let arePodsGone: Bool = remains.isEmpty
        if arePodsGone { remains = await self.remains(afterEmptying: resources, in: name) }
        // A finalizer of one of our objects may wait for an aggregated object, or the reverse.
        if arePodsGone { await service.aggregation.empty(name, noting: &remains) }
        var next = remains.reported(in: namespace, nowSeconds: service.surroundings.now())
        if remains.isEmpty {
            let rest = finalizers.filter { $0 != "kubernetes" }
            next["spec", default: .emptyObject]["finalizers"] = rest.isEmpty ? nil : .array(rest)
        }
        guard next != namespace else { return false }
        do throws(APIFailure) {
            return try await replace(next, object.revision, resource, name) != nil
                && remains.isEmpty
        } catch {
            // A full store takes no conditions, and is relieved by the namespaces that follow.
            if remains.isEmpty { throw error }
            return false
        }
    }

    private func remains(
        afterEmptying resources: [ServedResource], in namespace: String
    ) async -> DeletionConditions {
        var remains = DeletionConditions()
        for resource in resources {
            do throws(APIFailure) {
                remains.add(try await empty(resource, namespace: namespace), of: resource.kind)
            } catch {
                service.log.warning(
                    "failed to empty namespace; retrying",
                    metadata: ["namespace": "\(namespace)", "reason": "\(error.message)"])
                remains.failure = "\(resource.kind.resource): \(error.message)"
                break
            }
        }
        return remains
    }

    /// Deletes all objects of a resource; answers with those that have to wait.
    private func empty(
        _ resource: ServedResource, namespace: String?
    ) async throws(APIFailure) -> [VersionedObject] {
        var waiting: [VersionedObject] = []
        for found in try await all(resource, namespace: namespace).found {
            // Its key says enough, also of what cannot be read.
            let name = found.key.split(separator: UInt8(ascii: "/")).last ?? []
            do throws(APIFailure) {
                let removal = try await service.deleter.remove(
                    resource, found.key, String(decoding: name, as: UTF8.self), DeleteOptions())
                if case .marked(let object) = removal { waiting.append(object) }
            } catch where error.code == 404 {
                // Somebody else was faster.
            }
        }
        return waiting
    }

    /// Writes an object as it is next, or deletes it if it has lost its last finalizer.
    /// - Returns: the revision of that; nil if the object has changed meanwhile.
    private func replace(
        _ next: JSON, _ revision: Revision, _ resource: ServedResource, _ name: String
    ) async throws(APIFailure) -> Revision? {
        let key = resource.keys.key(namespace: nil, name: name)
        let outcome: ObjectStore.Outcome
        if Deletion.isDue(next) {
            outcome = try await service.store.delete(key, expecting: revision)
        } else {
            outcome = try await service.store.write(
                VersionedObject(next), to: key, expecting: revision)
        }
        if case .done(let revision) = outcome { return revision }
        return nil
    }

    /// An object parsed; nil for what is none. Only somebody else can have written that, and it
    /// must not keep the others from being looked at.
    private func readable(_ object: VersionedObject, _ resource: ServedResource) -> JSON? {
        do throws(APIFailure) {
            return try resource.parse(object)
        } catch {
            service.log.warning(
                "skipped an object that cannot be decoded",
                metadata: [
                    "resource": "\(resource.kind.resource)", "revision": "\(object.revision)",
                    "reason": "\(error.message)",
                ])
            return nil
        }
    }

    private func all(
        _ resource: ServedResource, namespace: String? = nil
    ) async throws(APIFailure) -> (found: [KeyValue], revision: Revision) {
        var found: [KeyValue] = []
        let revision = try await service.store.forEachObject(resource.keys, in: namespace) {
            found.append($0)
        }
        return (found, revision)
    }
}

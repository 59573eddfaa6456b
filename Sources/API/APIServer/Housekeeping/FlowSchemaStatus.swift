internal import HostSystem
internal import Logging
internal import Objects
internal import Primitives
internal import ResourceModel

/// Keeps the condition `Dangling` of each FlowSchema, which says whether its priority level exists.
struct FlowSchemaStatus: Sendable {
    let admission: AdmissionState
    let store: ObjectStore
    let surroundings: ServerEnvironment
    let log: Logger

    /// The same object if its condition is right. Other conditions stay.
    static func updated(_ schema: JSON, hasLevel: Bool, now: Int64) -> JSON {
        var conditions: Conditions = Conditions(of: schema)
        let message: String =
            "This FlowSchema references the PriorityLevelConfiguration object named "
            + GoText.quoted(level(of: schema))
            + (hasLevel ? " and it exists" : " but there is no such object")
        conditions.set(
            "Dangling", hasLevel ? "False" : "True", hasLevel ? "Found" : "NotFound", message,
            at: WallTime(seconds: now))
        var result = FlowcontrolV1.FlowSchema(schema)
        result.status.conditions = conditions.views()
        return result.json
    }

    /// Runs until the task is cancelled.
    func maintain() async {
        let wakeups: Wakeups = admission.flowWork
        await surroundings.serve(wakeups, period: .seconds(60), log: log, tick: { wakeups.send() })
        {
            () async throws(APIFailure) in
            for schema in admission.objects(.flowSchemas) {
                let hasLevel: Bool =
                    admission.object(.priorityLevels, named: Self.level(of: schema)) != nil
                guard Self.updated(schema, hasLevel: hasLevel, now: 0) != schema else { continue }
                try await correct(Resource(schema).name)
            }
        }
    }

    /// From the store, so that servers whose watches lag do not undo each other's writes.
    private func correct(_ name: String) async throws(APIFailure) {
        let key: Bytes = AdmissionState.Source.flowSchemas.keys.key(namespace: nil, name: name)
        // What cannot be read is in no configuration either.
        guard let stored = try await store.object(key),
            let schema = try? JSON(parsing: stored.bytes)
        else { return }
        let level: VersionedObject? = try await store.object(
            AdmissionState.Source.priorityLevels.keys.key(
                namespace: nil, name: Self.level(of: schema)))
        let next: JSON = Self.updated(schema, hasLevel: level != nil, now: surroundings.now())
        guard next != schema else { return }
        // A write that came first starts another round.
        _ = try await store.write(VersionedObject(next), to: key, expecting: stored.revision)
    }

    private static func level(of schema: JSON) -> String {
        FlowcontrolV1.FlowSchema(schema).spec.priorityLevelConfiguration.name
    }
}

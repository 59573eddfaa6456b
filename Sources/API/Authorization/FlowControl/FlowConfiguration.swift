internal import Objects
package import ResourceModel

/// The FlowSchemas and PriorityLevelConfigurations in force: which flow a request belongs to, and
/// how many seats each priority level has.
package struct FlowConfiguration: Sendable {
    package static let group: String = "flowcontrol.apiserver.k8s.io"

    package private(set) var levels: [String: PriorityLevel] = [:]
    /// In the order in which they are tried.
    private var schemas: [FlowSchema] = []

    /// The mandatory objects hold whatever is stored under their names. A schema whose level does
    /// not exist matches nothing.
    package init(schemas: [JSON], levels: [JSON], serverSeats: Int) {
        let allLevels: [JSON] = DefaultFlows.withMandatory(levels, DefaultFlows.levels)
        let shares: Int = allLevels.reduce(0) { $0 + PriorityLevel.shares(of: $1) }
        for object in allLevels {
            self.levels[object.name] = PriorityLevel(object, seats: serverSeats, allShares: shares)
        }
        self.schemas = DefaultFlows.withMandatory(schemas, DefaultFlows.schemas)
            .map(FlowSchema.init).filter { self.levels[$0.level] != nil }
            .sorted { ($0.precedence, $0.name) < ($1.precedence, $1.name) }
    }

    package func flow(of request: AccessAttributes, user: String, groups: [String]) -> Flow {
        guard let schema = schemas.first(where: { $0.matches(request, user: user, groups: groups) })
        else { return Flow(level: "catch-all", schema: "catch-all", distinguisher: user) }
        let distinguisher: String =
            switch schema.distinguisher {
            case "ByUser": user
            case "ByNamespace": request.namespace
            default: ""
            }
        return Flow(level: schema.level, schema: schema.name, distinguisher: distinguisher)
    }
}

/// Requests that share one queue.
package struct Flow: Hashable, Sendable {
    package var level: String
    package var schema: String
    /// The user or the namespace; empty if the schema is one flow.
    package var distinguisher: String

    package init(level: String, schema: String, distinguisher: String) {
        self.level = level
        self.schema = schema
        self.distinguisher = distinguisher
    }
}

/// A PriorityLevelConfiguration, with its shares turned into seats.
package struct PriorityLevel: Sendable {
    package let isExempt: Bool
    package let nominalSeats: Int
    let lendableSeats: Int
    let borrowableSeats: Int
    /// Requests that may wait in one flow, and in all; 0 for `type: Reject`.
    let flowQueueMax: Int
    let queueMax: Int

    init(_ object: JSON, seats: Int, allShares: Int) {
        let spec: FlowcontrolV1.PriorityLevelConfigurationSpec = Self.spec(of: object)
        let nominal: Int = (seats * Self.shares(of: object) + allShares - 1) / max(1, allShares)
        func percent(_ value: Int?) -> Int? {
            value.map { (nominal * Self.clamped($0) + 50) / 100 }
        }
        isExempt = spec.type == "Exempt"
        nominalSeats = nominal
        lendableSeats = percent(spec.limited?.lendablePercent ?? spec.exempt?.lendablePercent) ?? 0
        borrowableSeats = percent(spec.limited?.borrowingLimitPercent) ?? seats
        let queuing: FlowcontrolV1.QueuingConfiguration =
            spec.limited?.limitResponse.queuing ?? .absent
        let length: Int = Self.clamped(queuing.queueLengthLimit)
        flowQueueMax = length * Self.clamped(queuing.handSize)
        queueMax = length * Self.clamped(queuing.queues)
    }

    static func shares(of object: JSON) -> Int {
        let spec: FlowcontrolV1.PriorityLevelConfigurationSpec = spec(of: object)
        return clamped(
            spec.limited?.nominalConcurrencyShares ?? spec.exempt?.nominalConcurrencyShares ?? 0)
    }

    private static func spec(of object: JSON) -> FlowcontrolV1.PriorityLevelConfigurationSpec {
        FlowcontrolV1.PriorityLevelConfiguration(object).spec
    }

    private static func clamped(_ value: Int) -> Int { max(0, Int(Int32(clamping: value))) }
}

extension JSON {
    var name: String { Resource(self).name }
}

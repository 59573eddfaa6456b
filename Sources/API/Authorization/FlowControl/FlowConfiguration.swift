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
        let limits: JSON? = Self.limits(of: object)
        let nominal: Int = (seats * Self.shares(of: object) + allShares - 1) / max(1, allShares)
        func percent(_ field: String) -> Int? {
            Self.number(limits[field]).map { (nominal * $0 + 50) / 100 }
        }
        isExempt = object["spec"]["type"] == "Exempt"
        nominalSeats = nominal
        lendableSeats = percent("lendablePercent") ?? 0
        borrowableSeats = percent("borrowingLimitPercent") ?? seats
        let queuing: JSON? = limits["limitResponse"]["queuing"]
        let length: Int = Self.number(queuing["queueLengthLimit"]) ?? 0
        flowQueueMax = length * (Self.number(queuing["handSize"]) ?? 0)
        queueMax = length * (Self.number(queuing["queues"]) ?? 0)
    }

    static func shares(of object: JSON) -> Int {
        number(limits(of: object)["nominalConcurrencyShares"]) ?? 0
    }

    private static func limits(of object: JSON) -> JSON? {
        object["spec"]["limited"] ?? object["spec"]["exempt"]
    }

    private static func number(_ value: JSON?) -> Int? {
        value.integerValue.map { max(0, Int(Int32(clamping: $0))) }
    }
}

extension JSON {
    var name: String { self["metadata"]["name"].stringValue ?? "" }
}

package import GatewayModel
internal import JSONModel

/// What a gateway does for the OpenAI protocol on one route (docs/internals/formats/models.md).
package struct OpenAISettings: Equatable, Sendable {
    package struct Adapter: Equatable, Sendable {
        package var name: String
        /// llama.cpp selects an adapter by its index, not by the request's `model`.
        package var index: Int?
    }

    /// Nil if the runtime does not declare its protocols.
    package var speaks: Bool?
    package var names: [String]
    /// What the model server calls the model; it replaces one of `names` in a request.
    package var engineName: String
    package var adapters: [Adapter]
    package var countsTokens: Bool
    package var routesByPrefix: Bool
    /// Empty allows any.
    package var origins: [String]
    /// Nil if requests need no key.
    package var keys: APIKeys?
    /// The model server's metrics that scaling follows.
    package var scaleMetrics: [String]

    package init(_ route: Route) {
        func texts(_ json: JSON?) -> [String] { (json.arrayValue ?? []).compactMap(\.stringValue) }
        let json: JSON? = route.policy["openAI"]
        speaks = json["speaks"].boolValue
        names = texts(json["servedNames"])
        engineName = json["engineName"].stringValue ?? route.model ?? route.deployment
        adapters = (json["adapters"].arrayValue ?? []).map {
            Adapter(
                name: $0["name"].stringValue ?? "", index: $0["index"].integerValue.map { Int($0) })
        }
        countsTokens = speaks == true && json["countTokens"] != false
        routesByPrefix = speaks == true && json["routing"] != "LeastRequests"
        origins = texts(json["allowedOrigins"])
        keys = route.policy["apiKeys"].map(APIKeys.init)
        scaleMetrics = texts(route.policy["scaleMetrics"])
    }

    /// Names are compared as bytes.
    package func adapter(named name: String) -> Adapter? {
        adapters.first { $0.name.utf8.elementsEqual(name.utf8) }
    }

    package func isServed(as name: String) -> Bool {
        names.contains { $0.utf8.elementsEqual(name.utf8) }
    }
}

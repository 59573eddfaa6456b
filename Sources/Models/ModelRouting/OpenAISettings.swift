package import GatewayModel
internal import JSONModel
internal import ModelTypes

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
        let openAI = ModelsV1alpha1.ModelOpenAI(route.settings.openAI ?? .null)
        speaks = openAI.json["speaks"].boolValue
        names = openAI.servedNames
        engineName = openAI[optional: \.engineName] ?? route.model ?? route.deployment
        adapters = openAI.adapters.map { Adapter(name: $0.name, index: $0.index) }
        countsTokens = speaks == true && openAI.countTokens != false
        routesByPrefix = speaks == true && openAI.routing != "LeastRequests"
        origins = openAI.allowedOrigins
        keys = route.policy["apiKeys"].map(APIKeys.init)
        scaleMetrics = route.settings.scaleMetrics
    }

    /// Names are compared as bytes.
    package func adapter(named name: String) -> Adapter? {
        adapters.first { $0.name.utf8.elementsEqual(name.utf8) }
    }

    package func isServed(as name: String) -> Bool {
        names.contains { $0.utf8.elementsEqual(name.utf8) }
    }
}

package import Planning
package import ResourceModel

/// What the planners of models know of their cluster.
package struct ServingSettings: Sendable {
    /// False for a cluster on the process runtime.
    package var runsImages: Bool
    /// Whether a controller writes `SourcePin`s, which new pods then wait for.
    package var pinsSources: Bool
    /// Nil where the nodes bring a model's files.
    package var delivery: (any FileDelivery)?
    /// Nil where each node has a gateway.
    package var gateways: (any GatewayPlacement)?
    /// The source of `PythonServer`, which new revisions get.
    package var pythonModules: @Sendable () -> [String: String] = { [:] }

    package init(runsImages: Bool = true, pinsSources: Bool = false) {
        (self.runsImages, self.pinsSources) = (runsImages, pinsSources)
    }
}

/// Gets a model's files into its pods.
package protocol FileDelivery: Sendable {
    /// - Parameter deployment: a revision's Deployment, whose pods ask for a `ModelVolume`.
    func adapt(_ deployment: JSON, in observed: Observed) -> JSON
}

/// Puts gateways between a model's Service and its replicas.
package protocol GatewayPlacement: Sendable {
    /// The selector of the Service of a ModelDeployment.
    func selector(of deployment: Resource) -> StringMap
    /// Why no gateway serves it; nil if one does.
    func problem(of deployment: Resource, in observed: Observed) -> String?
}

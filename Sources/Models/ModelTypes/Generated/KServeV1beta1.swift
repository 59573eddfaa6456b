// Generated from Sources/Tools/Generate/Schemas by `make views`. Do not edit.
// swift-format-ignore-file

package import Objects
package import ResourceModel

package enum KServeV1beta1 {
    /// A model behind a predictor and an optional transformer.
    package struct InferenceService: JSONView, ObjectView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(spec: ViewMap<Component>? = nil, status: InferenceServiceStatus? = nil) {
            json = .emptyObject
            if let spec { self.spec = spec }
            if let status { self.status = status }
        }
        package var spec: ViewMap<Component> { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        package var status: InferenceServiceStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    /// A predictor or a transformer. It also has the fields of a pod's spec.
    package struct Component: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(model: Model? = nil, labels: StringMap? = nil, annotations: StringMap? = nil, minReplicas: Int? = nil, maxReplicas: Int? = nil, scaleTarget: Int? = nil, scaleMetric: String? = nil, autoScaling: JSON? = nil, containerConcurrency: Int? = nil, timeout: Int? = nil, canaryTrafficPercent: Int? = nil, logger: ModelsV1alpha1.ModelLogger? = nil, deploymentStrategy: AppsV1.DeploymentStrategy? = nil) {
            json = .emptyObject
            if let model { self.model = model }
            if let labels { self.labels = labels }
            if let annotations { self.annotations = annotations }
            if let minReplicas { self.minReplicas = minReplicas }
            if let maxReplicas { self.maxReplicas = maxReplicas }
            if let scaleTarget { self.scaleTarget = scaleTarget }
            if let scaleMetric { self.scaleMetric = scaleMetric }
            if let autoScaling { self.autoScaling = autoScaling }
            if let containerConcurrency { self.containerConcurrency = containerConcurrency }
            if let timeout { self.timeout = timeout }
            if let canaryTrafficPercent { self.canaryTrafficPercent = canaryTrafficPercent }
            if let logger { self.logger = logger }
            if let deploymentStrategy { self.deploymentStrategy = deploymentStrategy }
        }
        package var model: Model? { get { json[viewOrNil: "model"] } set { json[viewOrNil: "model"] = newValue } }
        package var labels: StringMap { get { json[view: "labels"] } set { json[view: "labels"] = newValue } }
        package var annotations: StringMap { get { json[view: "annotations"] } set { json[view: "annotations"] = newValue } }
        package var minReplicas: Int? { get { json[intOrNil: "minReplicas"] } set { json[intOrNil: "minReplicas"] = newValue } }
        package var maxReplicas: Int? { get { json[intOrNil: "maxReplicas"] } set { json[intOrNil: "maxReplicas"] = newValue } }
        package var scaleTarget: Int? { get { json[intOrNil: "scaleTarget"] } set { json[intOrNil: "scaleTarget"] = newValue } }
        package var scaleMetric: String? { get { json[stringOrNil: "scaleMetric"] } set { json[stringOrNil: "scaleMetric"] = newValue } }
        package var autoScaling: JSON? { get { json["autoScaling"] } set { json["autoScaling"] = newValue } }
        package var containerConcurrency: Int? { get { json[intOrNil: "containerConcurrency"] } set { json[intOrNil: "containerConcurrency"] = newValue } }
        package var timeout: Int? { get { json[intOrNil: "timeout"] } set { json[intOrNil: "timeout"] = newValue } }
        package var canaryTrafficPercent: Int? { get { json[intOrNil: "canaryTrafficPercent"] } set { json[intOrNil: "canaryTrafficPercent"] = newValue } }
        package var logger: ModelsV1alpha1.ModelLogger { get { json[view: "logger"] } set { json[view: "logger"] = newValue } }
        package var deploymentStrategy: AppsV1.DeploymentStrategy { get { json[view: "deploymentStrategy"] } set { json[view: "deploymentStrategy"] = newValue } }
    }

    /// A predictor's model. It also has the fields of a container.
    package struct Model: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(modelFormat: ModelFormat? = nil, runtime: String? = nil, runtimeVersion: String? = nil, protocolVersion: String? = nil, storageUri: String? = nil) {
            json = .emptyObject
            if let modelFormat { self.modelFormat = modelFormat }
            if let runtime { self.runtime = runtime }
            if let runtimeVersion { self.runtimeVersion = runtimeVersion }
            if let protocolVersion { self.protocolVersion = protocolVersion }
            if let storageUri { self.storageUri = storageUri }
        }
        package var modelFormat: ModelFormat { get { json[view: "modelFormat"] } set { json[view: "modelFormat"] = newValue } }
        package var runtime: String? { get { json[stringOrNil: "runtime"] } set { json[stringOrNil: "runtime"] = newValue } }
        package var runtimeVersion: String? { get { json[stringOrNil: "runtimeVersion"] } set { json[stringOrNil: "runtimeVersion"] = newValue } }
        package var protocolVersion: String? { get { json[stringOrNil: "protocolVersion"] } set { json[stringOrNil: "protocolVersion"] = newValue } }
        package var storageUri: String? { get { json[stringOrNil: "storageUri"] } set { json[stringOrNil: "storageUri"] = newValue } }
    }

    /// A format, as a model names it or a runtime supports it.
    package struct ModelFormat: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(name: String? = nil, version: String? = nil, autoSelect: Bool? = nil, priority: Int64? = nil) {
            json = .emptyObject
            if let name { self.name = name }
            if let version { self.version = version }
            if let autoSelect { self.autoSelect = autoSelect }
            if let priority { self.priority = priority }
        }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var version: String? { get { json[stringOrNil: "version"] } set { json[stringOrNil: "version"] = newValue } }
        package var autoSelect: Bool { get { json[bool: "autoSelect"] } set { json[bool: "autoSelect"] = newValue } }
        package var priority: Int64? { get { json[int64OrNil: "priority"] } set { json[int64OrNil: "priority"] = newValue } }
    }

    /// The observed state of an InferenceService.
    package struct InferenceServiceStatus: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(observedGeneration: Int64? = nil, deploymentMode: String? = nil, conditions: [JSON]? = nil, url: String? = nil, address: Address? = nil, servingRuntimeName: String? = nil, clusterServingRuntimeName: String? = nil, components: ViewMap<ComponentStatus>? = nil, modelStatus: ModelsV1alpha1.ModelCopiesStatus? = nil) {
            json = .emptyObject
            if let observedGeneration { self.observedGeneration = observedGeneration }
            if let deploymentMode { self.deploymentMode = deploymentMode }
            if let conditions { self.conditions = conditions }
            if let url { self.url = url }
            if let address { self.address = address }
            if let servingRuntimeName { self.servingRuntimeName = servingRuntimeName }
            if let clusterServingRuntimeName { self.clusterServingRuntimeName = clusterServingRuntimeName }
            if let components { self.components = components }
            if let modelStatus { self.modelStatus = modelStatus }
        }
        package var observedGeneration: Int64? { get { json[int64OrNil: "observedGeneration"] } set { json[int64OrNil: "observedGeneration"] = newValue } }
        package var deploymentMode: String { get { json[string: "deploymentMode"] } set { json[string: "deploymentMode"] = newValue } }
        package var conditions: [JSON] { get { json[items: "conditions"] } set { json[items: "conditions"] = newValue } }
        package var url: String { get { json[string: "url"] } set { json[string: "url"] = newValue } }
        package var address: Address { get { json[view: "address"] } set { json[view: "address"] = newValue } }
        package var servingRuntimeName: String? { get { json[stringOrNil: "servingRuntimeName"] } set { json[stringOrNil: "servingRuntimeName"] = newValue } }
        package var clusterServingRuntimeName: String? { get { json[stringOrNil: "clusterServingRuntimeName"] } set { json[stringOrNil: "clusterServingRuntimeName"] = newValue } }
        package var components: ViewMap<ComponentStatus> { get { json[view: "components"] } set { json[view: "components"] = newValue } }
        package var modelStatus: ModelsV1alpha1.ModelCopiesStatus { get { json[view: "modelStatus"] } set { json[view: "modelStatus"] = newValue } }
    }

    /// The revisions of a component and their traffic.
    package struct ComponentStatus: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(url: String? = nil, address: Address? = nil, previousRolledoutRevision: String? = nil, latestRolledoutRevision: String? = nil, latestCreatedRevision: String? = nil, latestReadyRevision: String? = nil, traffic: [ModelsV1alpha1.TrafficTarget]? = nil) {
            json = .emptyObject
            if let url { self.url = url }
            if let address { self.address = address }
            if let previousRolledoutRevision { self.previousRolledoutRevision = previousRolledoutRevision }
            if let latestRolledoutRevision { self.latestRolledoutRevision = latestRolledoutRevision }
            if let latestCreatedRevision { self.latestCreatedRevision = latestCreatedRevision }
            if let latestReadyRevision { self.latestReadyRevision = latestReadyRevision }
            if let traffic { self.traffic = traffic }
        }
        package var url: String { get { json[string: "url"] } set { json[string: "url"] = newValue } }
        package var address: Address { get { json[view: "address"] } set { json[view: "address"] = newValue } }
        package var previousRolledoutRevision: String? { get { json[stringOrNil: "previousRolledoutRevision"] } set { json[stringOrNil: "previousRolledoutRevision"] = newValue } }
        package var latestRolledoutRevision: String? { get { json[stringOrNil: "latestRolledoutRevision"] } set { json[stringOrNil: "latestRolledoutRevision"] = newValue } }
        package var latestCreatedRevision: String? { get { json[stringOrNil: "latestCreatedRevision"] } set { json[stringOrNil: "latestCreatedRevision"] = newValue } }
        package var latestReadyRevision: String? { get { json[stringOrNil: "latestReadyRevision"] } set { json[stringOrNil: "latestReadyRevision"] = newValue } }
        package var traffic: [ModelsV1alpha1.TrafficTarget] { get { json[views: "traffic"] } set { json[views: "traffic"] = newValue } }
    }

    /// Where a service is reached inside the cluster.
    package struct Address: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(url: String? = nil) {
            json = .emptyObject
            if let url { self.url = url }
        }
        package var url: String { get { json[string: "url"] } set { json[string: "url"] = newValue } }
    }

    /// A ServingRuntime or a ClusterServingRuntime, which are of v1alpha1.
    package struct ServingRuntime: JSONView, ObjectView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(spec: ServingRuntimeSpec? = nil) {
            json = .emptyObject
            if let spec { self.spec = spec }
        }
        package var spec: ServingRuntimeSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    /// What a runtime serves. It also has fields of a pod's spec.
    package struct ServingRuntimeSpec: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(supportedModelFormats: [ModelFormat]? = nil, protocolVersions: [String]? = nil, disabled: Bool? = nil, multiModel: Bool? = nil, labels: StringMap? = nil, annotations: StringMap? = nil) {
            json = .emptyObject
            if let supportedModelFormats { self.supportedModelFormats = supportedModelFormats }
            if let protocolVersions { self.protocolVersions = protocolVersions }
            if let disabled { self.disabled = disabled }
            if let multiModel { self.multiModel = multiModel }
            if let labels { self.labels = labels }
            if let annotations { self.annotations = annotations }
        }
        package var supportedModelFormats: [ModelFormat] { get { json[views: "supportedModelFormats"] } set { json[views: "supportedModelFormats"] = newValue } }
        package var protocolVersions: [String] { get { json[strings: "protocolVersions"] } set { json[strings: "protocolVersions"] = newValue } }
        package var disabled: Bool { get { json[bool: "disabled"] } set { json[bool: "disabled"] = newValue } }
        package var multiModel: Bool { get { json[bool: "multiModel"] } set { json[bool: "multiModel"] = newValue } }
        package var labels: StringMap { get { json[view: "labels"] } set { json[view: "labels"] = newValue } }
        package var annotations: StringMap { get { json[view: "annotations"] } set { json[view: "annotations"] = newValue } }
    }
}

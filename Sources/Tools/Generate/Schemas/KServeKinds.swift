extension MessageSchema {
    /// The fields of KServe's kinds that Keelson reads and writes.
    static let kserve = MessageSchema(
        namespace: "KServeV1beta1", directory: "Sources/Models/ModelTypes/Generated",
        base: "package import Objects",
        text: """
            InferenceService: A model behind a predictor and an optional transformer.
              metadata spec:ViewMap<Component> status:InferenceServiceStatus
            Component: A predictor or a transformer. It also has the fields of a pod's spec.
              model:Model? labels:StringMap annotations:StringMap minReplicas:Int? maxReplicas:Int?
              scaleTarget:Int? scaleMetric? autoScaling:JSON? containerConcurrency:Int? timeout:Int?
              canaryTrafficPercent:Int? logger:ModelsV1alpha1.ModelLogger
              deploymentStrategy:AppsV1.DeploymentStrategy
            Model: A predictor's model. It also has the fields of a container.
              modelFormat:ModelFormat runtime? runtimeVersion? protocolVersion? storageUri?
            ModelFormat: A format, as a model names it or a runtime supports it.
              name version? autoSelect:Bool priority:Int64?
            InferenceServiceStatus: The observed state of an InferenceService.
              observedGeneration:Int64? deploymentMode conditions:[JSON] url address:Address
              servingRuntimeName? clusterServingRuntimeName? components:ViewMap<ComponentStatus>
              modelStatus:ModelsV1alpha1.ModelCopiesStatus
            ComponentStatus: The revisions of a component and their traffic.
              url address:Address previousRolledoutRevision? latestRolledoutRevision?
              latestCreatedRevision? latestReadyRevision? traffic:[ModelsV1alpha1.TrafficTarget]
            Address: Where a service is reached inside the cluster.
              url
            ServingRuntime: A ServingRuntime or a ClusterServingRuntime, which are of v1alpha1.
              metadata spec:ServingRuntimeSpec
            ServingRuntimeSpec: What a runtime serves. It also has fields of a pod's spec.
              supportedModelFormats:[ModelFormat] protocolVersions:[String] disabled:Bool
              multiModel:Bool labels:StringMap annotations:StringMap
            """)
}

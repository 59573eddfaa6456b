extension MessageSchema {
    /// What the model controllers record, and what they tell gateways and containers.
    static let serving = MessageSchema(
        namespace: "ServingV1", directory: "Sources/Models/ModelTypes/Generated",
        base: "package import Objects",
        text: """
            # Gateways
            GatewaySettings: The annotation keelson.dev/gateway of a model's Service.
              model? logger:PayloadSink? deployment? concurrency:Int? timeoutSeconds:Int?
              queueLimit:Int? queueSeconds:Int? openAI:JSON? scaleMetrics:[String] backlog:Backlog
              trial:Trial?
            Backlog: The most replicas, and the requests that each should have in flight.
              replicas:Int? requests:Int?
            Trial: A rollout that the gateways observe.
              id candidate stable shadows:Bool analysis:ModelsV1alpha1.ModelAnalysis sessionHeader?
              webhook:Webhook? checks:[JSON] replays:Bool? margins:Margins
            Margins: The limits of a trial, as a gateway keeps them.
              errorPercent:Int latencyPercent:Int? disagreementPercent:Int?
            Webhook: A rollout's webhook with the request to send.
              service? port:Int? path? body:WebhookRequest
            WebhookRequest: What a rollout's webhook is asked.
              namespace name id? revision phase step:Int? percent:Int? version? stableRevision?
              stableVersion?
            PayloadSink: Where requests and responses are logged.
              url? mode metadataHeaders:[String] labels:StringMap host? addresses:[String]

            # Revisions
            RevisionData: The data of a model's ControllerRevision.
              spec:ModelsV1alpha1.ModelDeploymentSpec runtime:RuntimeRecord?
            RuntimeRecord: The runtime that a revision was made with.
              metadata builtIn:Bool runsImages:Bool?
            ReplicaReport: What the Python server has found at its start.
              lock schema:ModelsV1alpha1.ModelSchema comparison:Comparison contract:ModelsV1alpha1.ModelContract
            Comparison: A revision's answers beside the serving one's. Without rows, the message says why.
              rows:Int changed:Int generated:Bool fails:Bool message table breach adapted:Bool
            ScoredBatch: The first line of the response to a batch of a file.
              rows:Int header version
            ReplicaProblem: Why there is no baseline, or why a worker was replaced.
              problem

            # Containers on Kubernetes. These are part of pod templates, so a change rolls pods.
            ControllerSettings: The settings of `keelson model install`.
              image gatewayReplicas:Int? namespaces:[String] pullSecret?
            GatewayPodSettings: The Service that a gateway pod serves.
              service
            DownloadSettings: What an init container downloads, and where its inputs are mounted.
              volume:CoreV1.Volume? namespace directory claim? secret? uploads?
            DrainSettings: The ports that must fall quiet before a replica stops.
              ports:[Int] seconds:Int
            """)
}

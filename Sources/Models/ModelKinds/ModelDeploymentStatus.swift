internal import Kinds
import ResourceModel

extension ObjectSchema {
    static let modelDeploymentStatus = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelDeploymentStatus",
        "The observed state of a ModelDeployment.",
        [
            Field(1, "observedGeneration", .int64, "The generation that this status describes."),
            Field(2, "url", .text, "The endpoint URL."),
            Field(3, "replicas", .int32, "Number of replicas."),
            Field(4, "readyReplicas", .int32, "Number of ready replicas."),
            Field(5, "selector", .text, "The label selector of the pods."),
            Field(
                6, "conditions", .list(.object(.condition), keys: ["type"], mergeKey: "type"),
                "Ready, ModelLoaded, RuntimeReady, RoutesReady, ReplicaProblem and LibraryMismatch."),
            Field(7, "modelStatus", .object(.modelCopiesStatus), "The model's loading state."),
            Field(
                8, "traffic", .list(.object(.trafficTarget)),
                "The traffic split between revisions."),
            Field(9, "latestReadyRevision", .text, "The revision that was promoted last."),
            Field(10, "latestCreatedRevision", .text, "The revision of the current spec."),
            Field(11, "rollout", .object(.modelRolloutStatus), "The rollout under way."),
            Field(40, "apiKeys", .object(.modelAPIKeysStatus), "Present while requests need a key."),
            Field(12, "scaling", .object(.modelScalingStatus), "The autoscaler's state."),
            Field(13, "fallback", .object(.modelFallbackStatus), "The rollback revision."),
            Field(14, "servingModel", .text, "The model of the revision that was promoted last."),
            Field(16, "deletedModels", .list(.text), "Models whose deletion waits for it."),
            Field(
                17, "queries", .list(.object(.modelQuery)),
                "What the controller is asking the replicas of a Python model."),
            Field(18, "contract", .object(.modelContract), "The contract of the revision that was promoted last."),
        ])

    static let modelCopiesStatus = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelCopiesStatus", "The loading state of a model.",
        [
            Field(
                1, "transitionStatus", .oneOf("BlockedByFailedLoad", "InProgress", "InvalidSpec",
                "UpToDate"),
                "The rollout status."),
            Field(2, "states", .object(.modelStates), "The states of the models."),
            Field(3, "copies", .object(.modelCopies), "The model's replicas."),
            Field(4, "lastFailureInfo", .object(.failureInfo), "The last failure."),
            Field(5, "targetVersion", .text, "The version that a registry's URI was resolved to."),
        ])

    static let modelStates = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelStates", "The states of the models.",
        [
            Field(
                1, "activeModelState", .oneOf("FailedToLoad", "Loaded", "Loading", "Pending",
                "Standby"),
                "The state of the active model."),
            Field(
                2, "targetModelState", .oneOf("FailedToLoad", "Loaded", "Loading", "Pending",
                "Standby"),
                "The state of the target model."),
        ])

    static let modelCopies = ObjectSchema(
        "dev.keelson.models.v1alpha1.ModelCopies", "The replicas of a model.",
        [
            Field(1, "failedCopies", .int32, "Number of failed replicas."),
            Field(2, "totalCopies", .int32, "Number of replicas."),
        ])

    static let failureInfo = ObjectSchema(
        "dev.keelson.models.v1alpha1.FailureInfo", "A failure.",
        [
            Field(1, "location", .text, "The pod that failed."),
            Field(
                2, "reason", .oneOf("AnalysisFailed", "ComparisonFailed", "InvalidPredictorSpec", "ModelLoadFailed",
                "NoSupportingRuntime", "RolloutAborted", "RuntimeDisabled", "RuntimeNotRecognized",
                "RuntimeUnhealthy", "Unschedulable"),
                "A machine-readable cause."),
            Field(3, "message", .text, "A human-readable explanation."),
            Field(4, "modelRevisionName", .text, "The version that failed."),
            Field(5, "exitCode", .int32, "The exit code of the container.").keepingZero,
            Field(6, "time", .time(isMicro: false), "When it happened."),
        ])

    static let trafficTarget = ObjectSchema(
        "dev.keelson.models.v1alpha1.TrafficTarget",
        "The traffic percentage of one revision.",
        [
            Field(1, "revisionName", .text, "The version."),
            Field(2, "percent", .int64, "Its share, in percent.").keepingZero,
            Field(3, "latestRevision", .boolean, "Whether it is the newest version.").keepingZero,
            Field(4, "tag", .text, "A name that addresses this revision directly."),
        ])
}

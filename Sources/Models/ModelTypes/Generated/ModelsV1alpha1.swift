// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

package import Objects
package import ResourceModel

package enum ModelsV1alpha1 {
    package struct ClusterServingRuntime: JSONView, BuiltInKind {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package static var groupVersionKind: GroupVersionKind { GroupVersionKind("models.keelson.dev/v1alpha1", "ClusterServingRuntime") }
        /// Which formats it serves, and how it is started.
        package var spec: ModelsV1alpha1.ServingRuntimeSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    package struct FailureInfo: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The pod that failed.
        package var location: String { get { json[string: "location"] } set { json[string: "location"] = newValue } }
        /// A machine-readable cause.
        package var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// The version that failed.
        package var modelRevisionName: String { get { json[string: "modelRevisionName"] } set { json[string: "modelRevisionName"] = newValue } }
        /// The exit code of the container.
        package var exitCode: Int? { get { json[intOrNil: "exitCode"] } set { json[intOrNil: "exitCode"] = newValue } }
        /// When it happened.
        package var time: WallTime? { get { json[time: "time"] } set { json[time: "time"] = newValue } }
    }

    package struct Model: JSONView, BuiltInKind {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package static var groupVersionKind: GroupVersionKind { GroupVersionKind("models.keelson.dev/v1alpha1", "Model") }
        /// The model's format and source.
        package var spec: ModelsV1alpha1.ModelSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        package var status: ModelsV1alpha1.ModelStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    package struct ModelAPIKeysStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The keys that may use the model.
        package var count: Int? { get { json[intOrNil: "count"] } set { json[intOrNil: "count"] = newValue } }
        /// Why a key is not among them.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    package struct ModelAdapter: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Its name in a request's `model`.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// For llama.cpp: its place among the --lora flags, from 0.
        package var index: Int? { get { json[intOrNil: "index"] } set { json[intOrNil: "index"] = newValue } }
    }

    package struct ModelAnalysis: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Percentage points of failed requests. Defaults to 5; 100 disables the check.
        package var maxErrorRateIncrease: Int? { get { json[intOrNil: "maxErrorRateIncrease"] } set { json[intOrNil: "maxErrorRateIncrease"] = newValue } }
        /// Percent above the stable revision's p95 latency. Not checked by default.
        package var maxLatencyIncreasePercent: Int? { get { json[intOrNil: "maxLatencyIncreasePercent"] } set { json[intOrNil: "maxLatencyIncreasePercent"] = newValue } }
        /// Percent of shadowed responses that may differ. Not checked by default.
        package var maxDisagreementPercent: Int? { get { json[intOrNil: "maxDisagreementPercent"] } set { json[intOrNil: "maxDisagreementPercent"] = newValue } }
        /// Percent above the stable revision's p95, of streams. Not checked by default.
        package var maxTimeToFirstTokenIncreasePercent: Int? { get { json[intOrNil: "maxTimeToFirstTokenIncreasePercent"] } set { json[intOrNil: "maxTimeToFirstTokenIncreasePercent"] = newValue } }
        /// Percent above the stable revision's p95, of streams. Not checked by default.
        package var maxTimePerTokenIncreasePercent: Int? { get { json[intOrNil: "maxTimePerTokenIncreasePercent"] } set { json[intOrNil: "maxTimePerTokenIncreasePercent"] = newValue } }
    }

    package struct ModelCheck: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// With its query.
        package var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// Defaults to POST with a body, else GET.
        package var method: String { get { json[string: "method"] } set { json[string: "method"] = newValue } }
        /// The request's body.
        package var body: String { get { json[string: "body"] } set { json[string: "body"] = newValue } }
        /// Of the body. Defaults to application/json.
        package var contentType: String { get { json[string: "contentType"] } set { json[string: "contentType"] = newValue } }
        /// The expected status code. Defaults to 200.
        package var status: Int { get { json[int: "status"] } set { json[int: "status"] = newValue } }
        /// Text that the first MiB of the response must contain.
        package var contains: String { get { json[string: "contains"] } set { json[string: "contains"] = newValue } }
        /// A response with the expected result, compared as shadows are.
        package var response: String { get { json[string: "response"] } set { json[string: "response"] = newValue } }
    }

    package struct ModelContract: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Whether a row has named columns (the default), unnamed columns, or is one value.
        package var layout: String { get { json[string: "layout"] } set { json[string: "layout"] = newValue } }
        /// The inputs, in the order in which clients send them without names.
        package var inputs: [ModelsV1alpha1.ModelInput] { get { json[views: "inputs"] } set { json[views: "inputs"] = newValue } }
        /// `predict` or the fields of an answer, and `predict_proba` with the classes as its categories.
        package var outputs: [ModelsV1alpha1.ModelInput] { get { json[views: "outputs"] } set { json[views: "outputs"] = newValue } }
    }

    package struct ModelCopies: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Number of failed replicas.
        package var failedCopies: Int { get { json[int: "failedCopies"] } set { json[int: "failedCopies"] = newValue } }
        /// Number of replicas.
        package var totalCopies: Int { get { json[int: "totalCopies"] } set { json[int: "totalCopies"] = newValue } }
    }

    package struct ModelCopiesStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The rollout status.
        package var transitionStatus: String { get { json[string: "transitionStatus"] } set { json[string: "transitionStatus"] = newValue } }
        /// The states of the models.
        package var states: ModelsV1alpha1.ModelStates { get { json[view: "states"] } set { json[view: "states"] = newValue } }
        /// The model's replicas.
        package var copies: ModelsV1alpha1.ModelCopies { get { json[view: "copies"] } set { json[view: "copies"] = newValue } }
        /// The last failure.
        package var lastFailureInfo: ModelsV1alpha1.FailureInfo { get { json[view: "lastFailureInfo"] } set { json[view: "lastFailureInfo"] = newValue } }
        /// The version that a registry's URI was resolved to.
        package var targetVersion: String { get { json[string: "targetVersion"] } set { json[string: "targetVersion"] = newValue } }
    }

    package struct ModelDeployment: JSONView, BuiltInKind {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package static var groupVersionKind: GroupVersionKind { GroupVersionKind("models.keelson.dev/v1alpha1", "ModelDeployment") }
        /// The model, runtime and replicas.
        package var spec: ModelsV1alpha1.ModelDeploymentSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        package var status: ModelsV1alpha1.ModelDeploymentStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    package struct ModelDeploymentModel: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The name of a model.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The version. Defaults to the newest.
        package var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
        /// The storage URI, in place of a Model object.
        package var uri: String { get { json[string: "uri"] } set { json[string: "uri"] = newValue } }
        /// The format of those files.
        package var format: ModelsV1alpha1.ModelFormat { get { json[view: "format"] } set { json[view: "format"] = newValue } }
        /// The SHA-256 digest of those files, in hexadecimal.
        package var sha256: String { get { json[string: "sha256"] } set { json[string: "sha256"] = newValue } }
        /// Selects the newest version that has this alias.
        package var alias: String { get { json[string: "alias"] } set { json[string: "alias"] = newValue } }
        /// The version that gets the requests that canaryTrafficPercent leaves.
        package var stableVersion: String { get { json[string: "stableVersion"] } set { json[string: "stableVersion"] = newValue } }
        /// A directory in each container with the model's files, or its one file by name.
        package var mountPath: String { get { json[string: "mountPath"] } set { json[string: "mountPath"] = newValue } }
        /// Without secretName, takes the Secret of the pods' ServiceAccount that fits the URI.
        package var credentials: String { get { json[string: "credentials"] } set { json[string: "credentials"] = newValue } }
        /// The Secret with the source's credentials.
        package var secretName: String { get { json[string: "secretName"] } set { json[string: "secretName"] = newValue } }
        /// Shell patterns that select files of a directory, prefix or repository.
        package var include: [String] { get { json[strings: "include"] } set { json[strings: "include"] = newValue } }
        /// Unpack the file, a tar or zip archive. Defaults to the runtime's unpackArchives.
        package var unpack: Bool? { get { json[boolOrNil: "unpack"] } set { json[boolOrNil: "unpack"] = newValue } }
    }

    package struct ModelDeploymentSpec: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Merged over the runtime's pod. With containers and no format, no runtime is needed.
        package var template: ModelsV1alpha1.ModelPodTemplate { get { json[view: "template"] } set { json[view: "template"] = newValue } }
        /// Sends payloads to a sink, as CloudEvents.
        package var logger: ModelsV1alpha1.ModelLogger { get { json[view: "logger"] } set { json[view: "logger"] = newValue } }
        /// The model speaks the OpenAI protocol.
        package var openAI: ModelsV1alpha1.ModelOpenAI { get { json[view: "openAI"] } set { json[view: "openAI"] = newValue } }
        /// Whether requests need an API key. By default they do once a key has covered the model.
        package var apiKeys: String { get { json[string: "apiKeys"] } set { json[string: "apiKeys"] = newValue } }
        /// Scale by the sum of these metrics of the replicas, not by requests in flight.
        package var scaleMetrics: [String] { get { json[strings: "scaleMetrics"] } set { json[strings: "scaleMetrics"] = newValue } }
        /// The model.
        package var model: ModelsV1alpha1.ModelDeploymentModel { get { json[view: "model"] } set { json[view: "model"] = newValue } }
        /// The ServingRuntime. By default the model's format selects it.
        package var runtime: String { get { json[string: "runtime"] } set { json[string: "runtime"] = newValue } }
        /// The number of replicas. With autoscaling, a value above 1 is a floor.
        package var replicas: Int? { get { json[intOrNil: "replicas"] } set { json[intOrNil: "replicas"] = newValue } }
        /// The fewest replicas; 0 scales an idle model to zero.
        package var minReplicas: Int? { get { json[intOrNil: "minReplicas"] } set { json[intOrNil: "minReplicas"] = newValue } }
        /// Scale up to this by requests in flight.
        package var maxReplicas: Int? { get { json[intOrNil: "maxReplicas"] } set { json[intOrNil: "maxReplicas"] = newValue } }
        /// Percentage of traffic for the canary revision.
        package var canaryTrafficPercent: Int? { get { json[intOrNil: "canaryTrafficPercent"] } set { json[intOrNil: "canaryTrafficPercent"] = newValue } }
        /// Resource requests and limits of each replica, merged with the runtime's.
        package var resources: CoreV1.ResourceRequirements { get { json[view: "resources"] } set { json[view: "resources"] = newValue } }
        /// A request that takes longer ends with 504. No limit by default.
        package var timeoutSeconds: Seconds { get { json[seconds: "timeoutSeconds"] } set { json[seconds: "timeoutSeconds"] = newValue } }
        /// Environment variables of the runtime.
        package var env: [CoreV1.EnvVar] { get { json[views: "env"] } set { json[views: "env"] = newValue } }
        /// Labels that nodes must have.
        package var nodeSelector: StringMap { get { json[view: "nodeSelector"] } set { json[view: "nodeSelector"] = newValue } }
        /// Node taints that the pods tolerate.
        package var tolerations: [CoreV1.Toleration] { get { json[views: "tolerations"] } set { json[views: "tolerations"] = newValue } }
        /// How long a new version may take to become ready before it is rolled back.
        package var progressDeadlineSeconds: Seconds? { get { json[secondsOrNil: "progressDeadlineSeconds"] } set { json[secondsOrNil: "progressDeadlineSeconds"] = newValue } }
        /// How a new revision gets its traffic.
        package var rollout: ModelsV1alpha1.ModelRollout { get { json[view: "rollout"] } set { json[view: "rollout"] = newValue } }
        /// Appended to the arguments of the runtime's server.
        package var args: [String] { get { json[strings: "args"] } set { json[strings: "args"] = newValue } }
        /// The ServiceAccount of the pods.
        package var serviceAccountName: String { get { json[string: "serviceAccountName"] } set { json[string: "serviceAccountName"] = newValue } }
        /// How long a stopping replica has for its requests and its exit. Defaults to 30.
        package var terminationGracePeriodSeconds: Seconds? { get { json[secondsOrNil: "terminationGracePeriodSeconds"] } set { json[secondsOrNil: "terminationGracePeriodSeconds"] = newValue } }
        /// Requests in flight for each replica. Defaults to 4.
        package var scaleTarget: Int? { get { json[intOrNil: "scaleTarget"] } set { json[intOrNil: "scaleTarget"] = newValue } }
        /// How long load must stay lower before replicas are removed. Defaults to 60.
        package var scaleDownDelaySeconds: Seconds? { get { json[secondsOrNil: "scaleDownDelaySeconds"] } set { json[secondsOrNil: "scaleDownDelaySeconds"] = newValue } }
        /// Requests that may wait on each node while no replica is ready. Defaults to 1000.
        package var maxQueuedRequests: Int? { get { json[intOrNil: "maxQueuedRequests"] } set { json[intOrNil: "maxQueuedRequests"] = newValue } }
        /// Set by `rollout restart`; a change makes a new revision.
        package var restartedAt: String { get { json[string: "restartedAt"] } set { json[string: "restartedAt"] = newValue } }
        /// The most requests that one replica gets at a time; others wait in the gateway.
        package var containerConcurrency: Int { get { json[int: "containerConcurrency"] } set { json[int: "containerConcurrency"] = newValue } }
        /// The example of a model that has none of its own.
        package var example: ModelsV1alpha1.ModelExample { get { json[view: "example"] } set { json[view: "example"] = newValue } }
        /// Set by `rollout undo`.
        package var rollback: ModelsV1alpha1.ModelRollback { get { json[view: "rollback"] } set { json[view: "rollback"] = newValue } }
        /// Processes of each replica of a Python model. Each holds a copy of the model.
        package var workers: Int? { get { json[intOrNil: "workers"] } set { json[intOrNil: "workers"] = newValue } }
        /// What every version of a Python model must take and give. Defaults to status.contract.
        package var contract: ModelsV1alpha1.ModelContract { get { json[view: "contract"] } set { json[view: "contract"] = newValue } }
    }

    package struct ModelDeploymentStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The generation that this status describes.
        package var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        /// The endpoint URL.
        package var url: String { get { json[string: "url"] } set { json[string: "url"] = newValue } }
        /// Number of replicas.
        package var replicas: Int { get { json[int: "replicas"] } set { json[int: "replicas"] = newValue } }
        /// Number of ready replicas.
        package var readyReplicas: Int { get { json[int: "readyReplicas"] } set { json[int: "readyReplicas"] = newValue } }
        /// The label selector of the pods.
        package var selector: String { get { json[string: "selector"] } set { json[string: "selector"] = newValue } }
        /// Ready, ModelLoaded, RuntimeReady, RoutesReady, ReplicaProblem and LibraryMismatch.
        package var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        /// The model's loading state.
        package var modelStatus: ModelsV1alpha1.ModelCopiesStatus { get { json[view: "modelStatus"] } set { json[view: "modelStatus"] = newValue } }
        /// The traffic split between revisions.
        package var traffic: [ModelsV1alpha1.TrafficTarget] { get { json[views: "traffic"] } set { json[views: "traffic"] = newValue } }
        /// The revision that was promoted last.
        package var latestReadyRevision: String { get { json[string: "latestReadyRevision"] } set { json[string: "latestReadyRevision"] = newValue } }
        /// The revision of the current spec.
        package var latestCreatedRevision: String { get { json[string: "latestCreatedRevision"] } set { json[string: "latestCreatedRevision"] = newValue } }
        /// The rollout under way.
        package var rollout: ModelsV1alpha1.ModelRolloutStatus { get { json[view: "rollout"] } set { json[view: "rollout"] = newValue } }
        /// Present while requests need a key.
        package var apiKeys: ModelsV1alpha1.ModelAPIKeysStatus { get { json[view: "apiKeys"] } set { json[view: "apiKeys"] = newValue } }
        /// The autoscaler's state.
        package var scaling: ModelsV1alpha1.ModelScalingStatus { get { json[view: "scaling"] } set { json[view: "scaling"] = newValue } }
        /// The rollback revision.
        package var fallback: ModelsV1alpha1.ModelFallbackStatus { get { json[view: "fallback"] } set { json[view: "fallback"] = newValue } }
        /// The model of the revision that was promoted last.
        package var servingModel: String { get { json[string: "servingModel"] } set { json[string: "servingModel"] = newValue } }
        /// Models whose deletion waits for it.
        package var deletedModels: [String] { get { json[strings: "deletedModels"] } set { json[strings: "deletedModels"] = newValue } }
        /// What the controller is asking the replicas of a Python model.
        package var queries: [ModelsV1alpha1.ModelQuery] { get { json[views: "queries"] } set { json[views: "queries"] = newValue } }
        /// The contract of the revision that was promoted last.
        package var contract: ModelsV1alpha1.ModelContract { get { json[view: "contract"] } set { json[view: "contract"] = newValue } }
    }

    package struct ModelExample: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// CSV, JSON or JSON Lines, with or without expected answers.
        package var data: String { get { json[string: "data"] } set { json[string: "data"] = newValue } }
        /// The column with the expected answers, or `none`.
        package var expectedColumn: String { get { json[string: "expectedColumn"] } set { json[string: "expectedColumn"] = newValue } }
        /// Deprecated: the controller asks the serving version.
        package var baseline: String { get { json[string: "baseline"] } set { json[string: "baseline"] = newValue } }
        /// Deprecated: use spec.rollout.maxChangedPercent.
        package var maxChangedPercent: Int? { get { json[intOrNil: "maxChangedPercent"] } set { json[intOrNil: "maxChangedPercent"] = newValue } }
        /// The types that some of its columns had in training.
        package var types: [ModelsV1alpha1.ModelInput] { get { json[views: "types"] } set { json[views: "types"] = newValue } }
    }

    package struct ModelFallbackStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The rollout that replaced it.
        package var id: String { get { json[string: "id"] } set { json[string: "id"] = newValue } }
        /// Its name.
        package var revision: String { get { json[string: "revision"] } set { json[string: "revision"] = newValue } }
        /// When its successor first was ready.
        package var startTime: WallTime? { get { json[time: "startTime"] } set { json[time: "startTime"] = newValue } }
        /// When it is deleted, provided that its successor has answered enough requests.
        package var endTime: WallTime? { get { json[time: "endTime"] } set { json[time: "endTime"] = newValue } }
    }

    package struct ModelFormat: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Its name, as in `onnx` or `sklearn`.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Its version.
        package var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
    }

    package struct ModelImage: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Defaults to 1. Use 255 for values from 0 to 1.
        package var divisor: Double? { get { json[number: "divisor"] } set { json[number: "divisor"] = newValue } }
        /// One value, or one for each channel. Defaults to 0.
        package var mean: [JSON] { get { json[items: "mean"] } set { json[items: "mean"] = newValue } }
        /// One value, or one for each channel. Defaults to 1.
        package var std: [JSON] { get { json[items: "std"] } set { json[items: "std"] = newValue } }
    }

    package struct ModelInput: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Its name.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The type to which every request's values are converted.
        package var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The shape of one row's value, if that is an array. -1 is any size.
        package var shape: [Int] { get { json[ints: "shape"] } set { json[ints: "shape"] = newValue } }
        /// The values that the model knows, in the order of its training data.
        package var categories: [String] { get { json[strings: "categories"] } set { json[strings: "categories"] = newValue } }
        /// The model gets it as a pandas `category` column.
        package var categorical: Bool { get { json[bool: "categorical"] } set { json[bool: "categorical"] = newValue } }
        /// A value outside the categories, or a time with another offset than timeZone, is refused.
        package var closed: Bool { get { json[bool: "closed"] } set { json[bool: "closed"] = newValue } }
        /// Whether a null is accepted. By default the model decides.
        package var nullable: Bool? { get { json[boolOrNil: "nullable"] } set { json[boolOrNil: "nullable"] = newValue } }
        /// A record may leave it out.
        package var optional: Bool { get { json[bool: "optional"] } set { json[bool: "optional"] = newValue } }
        /// A value of an integer column that has a fraction is passed on as a float.
        package var allowFractions: Bool { get { json[bool: "allowFractions"] } set { json[bool: "allowFractions"] = newValue } }
        /// The time zone to which dates are converted. By default they have none.
        package var timeZone: String { get { json[string: "timeZone"] } set { json[string: "timeZone"] = newValue } }
        /// Lets clients send an image for this tensor.
        package var image: ModelsV1alpha1.ModelImage { get { json[view: "image"] } set { json[view: "image"] = newValue } }
        /// The dtype of NumPy or pandas that the model gets, such as float32 or Int64, or `date`.
        package var dtype: String { get { json[string: "dtype"] } set { json[string: "dtype"] = newValue } }
    }

    package struct ModelLineage: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Names of the parent models.
        package var parents: [String] { get { json[strings: "parents"] } set { json[strings: "parents"] = newValue } }
        /// The data on which it was trained.
        package var datasets: [String] { get { json[strings: "datasets"] } set { json[strings: "datasets"] = newValue } }
        /// The code with which it was trained.
        package var sourceURI: String { get { json[string: "sourceURI"] } set { json[string: "sourceURI"] = newValue } }
        /// The revision of that code.
        package var commit: String { get { json[string: "commit"] } set { json[string: "commit"] = newValue } }
        /// The training run.
        package var runID: String { get { json[string: "runID"] } set { json[string: "runID"] = newValue } }
        /// Who trained it.
        package var createdBy: String { get { json[string: "createdBy"] } set { json[string: "createdBy"] = newValue } }
        /// Its version in a registry, as in `models:/iris/3`.
        package var registryURI: String { get { json[string: "registryURI"] } set { json[string: "registryURI"] = newValue } }
    }

    package struct ModelLogger: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The sink: an http or https URL.
        package var url: String { get { json[string: "url"] } set { json[string: "url"] = newValue } }
        /// What is sent. Defaults to all.
        package var mode: String { get { json[string: "mode"] } set { json[string: "mode"] = newValue } }
        /// Request headers that events carry.
        package var metadataHeaders: [String] { get { json[strings: "metadataHeaders"] } set { json[strings: "metadataHeaders"] = newValue } }
    }

    package struct ModelOpenAI: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Names for a request's `model`, as free text.
        package var servedNames: [String] { get { json[strings: "servedNames"] } set { json[strings: "servedNames"] = newValue } }
        /// What replaces a served name in requests. Defaults to the model's name.
        package var engineName: String { get { json[string: "engineName"] } set { json[string: "engineName"] = newValue } }
        /// LoRA adapters of the server.
        package var adapters: [ModelsV1alpha1.ModelAdapter] { get { json[views: "adapters"] } set { json[views: "adapters"] = newValue } }
        /// Prefix (the default) sends prompts that begin alike to the same replica.
        package var routing: String { get { json[string: "routing"] } set { json[string: "routing"] = newValue } }
        /// Read `usage` from responses. Defaults to true.
        package var countTokens: Bool? { get { json[boolOrNil: "countTokens"] } set { json[boolOrNil: "countTokens"] = newValue } }
        /// The web pages that may send requests (CORS). Defaults to all.
        package var allowedOrigins: [String] { get { json[strings: "allowedOrigins"] } set { json[strings: "allowedOrigins"] = newValue } }
    }

    package struct ModelPodMetadata: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Labels of the pods.
        package var labels: StringMap { get { json[view: "labels"] } set { json[view: "labels"] = newValue } }
        /// Annotations of the pods.
        package var annotations: StringMap { get { json[view: "annotations"] } set { json[view: "annotations"] = newValue } }
    }

    package struct ModelPodSpec: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Volumes that containers can mount.
        package var volumes: [CoreV1.Volume] { get { json[views: "volumes"] } set { json[views: "volumes"] = newValue } }
        /// Run in order, each to completion, before the containers start. One with restartPolicy Always is a sidecar.
        package var initContainers: [CoreV1.Container] { get { json[views: "initContainers"] } set { json[views: "initContainers"] = newValue } }
        /// The containers. At least one is required; none can be added or removed later.
        package var containers: [CoreV1.Container] { get { json[views: "containers"] } set { json[views: "containers"] = newValue } }
        /// Seconds between SIGTERM and SIGKILL. Default 30.
        package var terminationGracePeriodSeconds: Seconds? { get { json[secondsOrNil: "terminationGracePeriodSeconds"] } set { json[secondsOrNil: "terminationGracePeriodSeconds"] = newValue } }
        /// How resolv.conf is built. Default ClusterFirst.
        package var dnsPolicy: String { get { json[string: "dnsPolicy"] } set { json[string: "dnsPolicy"] = newValue } }
        /// Labels that the node must have.
        package var nodeSelector: StringMap { get { json[view: "nodeSelector"] } set { json[view: "nodeSelector"] = newValue } }
        /// The ServiceAccount that the pod runs as.
        package var serviceAccountName: String { get { json[string: "serviceAccountName"] } set { json[string: "serviceAccountName"] = newValue } }
        /// Deprecated alias of serviceAccountName.
        package var serviceAccount: String { get { json[string: "serviceAccount"] } set { json[string: "serviceAccount"] = newValue } }
        /// Whether an API token is mounted into the containers.
        package var automountServiceAccountToken: Bool? { get { json[boolOrNil: "automountServiceAccountToken"] } set { json[boolOrNil: "automountServiceAccountToken"] = newValue } }
        /// The node that runs the pod. Set by the scheduler; setting it bypasses scheduling.
        package var nodeName: String { get { json[string: "nodeName"] } set { json[string: "nodeName"] = newValue } }
        /// Uses the node's network namespace.
        package var hostNetwork: Bool { get { json[bool: "hostNetwork"] } set { json[bool: "hostNetwork"] = newValue } }
        /// Uses the node's PID namespace.
        package var hostPID: Bool { get { json[bool: "hostPID"] } set { json[bool: "hostPID"] = newValue } }
        /// Uses the node's IPC namespace.
        package var hostIPC: Bool { get { json[bool: "hostIPC"] } set { json[bool: "hostIPC"] = newValue } }
        /// The containers share one PID namespace.
        package var shareProcessNamespace: Bool? { get { json[boolOrNil: "shareProcessNamespace"] } set { json[boolOrNil: "shareProcessNamespace"] = newValue } }
        /// Privileges and access control. A container's settings override the pod's.
        package var securityContext: CoreV1.PodSecurityContext? { get { json[viewOrNil: "securityContext"] } set { json[viewOrNil: "securityContext"] = newValue } }
        /// Secrets with registry credentials.
        package var imagePullSecrets: [CoreV1.LocalObjectReference] { get { json[views: "imagePullSecrets"] } set { json[views: "imagePullSecrets"] = newValue } }
        /// The pod's hostname. Defaults to its name.
        package var hostname: String { get { json[string: "hostname"] } set { json[string: "hostname"] = newValue } }
        /// With a headless Service of this name, the pod is HOSTNAME.SUBDOMAIN.NAMESPACE.svc in DNS.
        package var subdomain: String { get { json[string: "subdomain"] } set { json[string: "subdomain"] = newValue } }
        /// Scheduling constraints.
        package var affinity: CoreV1.Affinity? { get { json[viewOrNil: "affinity"] } set { json[viewOrNil: "affinity"] = newValue } }
        /// The scheduler that places the pod. Default default-scheduler.
        package var schedulerName: String { get { json[string: "schedulerName"] } set { json[string: "schedulerName"] = newValue } }
        /// Node taints that the pod tolerates.
        package var tolerations: [CoreV1.Toleration] { get { json[views: "tolerations"] } set { json[views: "tolerations"] = newValue } }
        /// Extra entries of /etc/hosts.
        package var hostAliases: [CoreV1.HostAlias] { get { json[views: "hostAliases"] } set { json[views: "hostAliases"] = newValue } }
        /// The PriorityClass of the pod.
        package var priorityClassName: String { get { json[string: "priorityClassName"] } set { json[string: "priorityClassName"] = newValue } }
        /// The priority, resolved from priorityClassName. Higher is scheduled first.
        package var priority: Int? { get { json[intOrNil: "priority"] } set { json[intOrNil: "priority"] = newValue } }
        /// Additions to resolv.conf.
        package var dnsConfig: CoreV1.PodDNSConfig? { get { json[viewOrNil: "dnsConfig"] } set { json[viewOrNil: "dnsConfig"] = newValue } }
        /// Extra conditions that must be True before the pod is ready.
        package var readinessGates: [CoreV1.PodReadinessGate] { get { json[views: "readinessGates"] } set { json[views: "readinessGates"] = newValue } }
        /// The RuntimeClass of the pod.
        package var runtimeClassName: String? { get { json[stringOrNil: "runtimeClassName"] } set { json[stringOrNil: "runtimeClassName"] = newValue } }
        /// Whether Services of the namespace appear as environment variables. Default true.
        package var enableServiceLinks: Bool? { get { json[boolOrNil: "enableServiceLinks"] } set { json[boolOrNil: "enableServiceLinks"] = newValue } }
        /// Whether the pod may preempt pods of lower priority.
        package var preemptionPolicy: String? { get { json[stringOrNil: "preemptionPolicy"] } set { json[stringOrNil: "preemptionPolicy"] = newValue } }
        /// Resources that the sandbox uses in addition to the containers.
        package var overhead: ResourceAmounts { get { json[amounts: "overhead"] } set { json[amounts: "overhead"] = newValue } }
        /// How matching pods are spread across topology domains.
        package var topologySpreadConstraints: [CoreV1.TopologySpreadConstraint] { get { json[views: "topologySpreadConstraints"] } set { json[views: "topologySpreadConstraints"] = newValue } }
        /// Uses the fully qualified name as the hostname.
        package var setHostnameAsFQDN: Bool? { get { json[boolOrNil: "setHostnameAsFQDN"] } set { json[boolOrNil: "setHostnameAsFQDN"] = newValue } }
        /// The operating system that the pod needs.
        package var os: CoreV1.PodOS? { get { json[viewOrNil: "os"] } set { json[viewOrNil: "os"] = newValue } }
        /// If false, the pod gets a user namespace of its own.
        package var hostUsers: Bool? { get { json[boolOrNil: "hostUsers"] } set { json[boolOrNil: "hostUsers"] = newValue } }
        /// The pod is not scheduled until this list is empty.
        package var schedulingGates: [CoreV1.PodSchedulingGate] { get { json[views: "schedulingGates"] } set { json[views: "schedulingGates"] = newValue } }
        /// ResourceClaims that the containers can use.
        package var resourceClaims: [CoreV1.PodResourceClaim] { get { json[views: "resourceClaims"] } set { json[views: "resourceClaims"] = newValue } }
        /// Requested and maximum amounts of resources.
        package var resources: CoreV1.ResourceRequirements? { get { json[viewOrNil: "resources"] } set { json[viewOrNil: "resources"] = newValue } }
        package var hostnameOverride: String? { get { json[stringOrNil: "hostnameOverride"] } set { json[stringOrNil: "hostnameOverride"] = newValue } }
        package var schedulingGroup: CoreV1.PodSchedulingGroup? { get { json[viewOrNil: "schedulingGroup"] } set { json[viewOrNil: "schedulingGroup"] = newValue } }
        package var evictionResponders: [CoreV1.EvictionResponder] { get { json[views: "evictionResponders"] } set { json[views: "evictionResponders"] = newValue } }
    }

    package struct ModelPodTemplate: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Labels and annotations of the pods.
        package var metadata: ModelsV1alpha1.ModelPodMetadata { get { json[view: "metadata"] } set { json[view: "metadata"] = newValue } }
        /// Containers, their resources and volumes merge with the runtime's by name.
        package var spec: ModelsV1alpha1.ModelPodSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    package struct ModelPrefetch: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Their labels. All nodes by default.
        package var nodeSelector: StringMap { get { json[view: "nodeSelector"] } set { json[view: "nodeSelector"] = newValue } }
    }

    package struct ModelPrefetchStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The number of nodes that are selected.
        package var desiredNodes: Int? { get { json[intOrNil: "desiredNodes"] } set { json[intOrNil: "desiredNodes"] = newValue } }
        /// Those that have downloaded it.
        package var nodes: [String] { get { json[strings: "nodes"] } set { json[strings: "nodes"] = newValue } }
        /// The label of the nodes that have it now.
        package var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        /// Why a download fails.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    package struct ModelPython: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The release of Python, as in `3.12`.
        package var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
        /// Lines of a requirements.txt, from which the lock is resolved.
        package var requirements: [String] { get { json[strings: "requirements"] } set { json[strings: "requirements"] = newValue } }
        /// Every package with its version, hashes and index, as a requirements file.
        package var lock: String { get { json[string: "lock"] } set { json[string: "lock"] = newValue } }
    }

    package struct ModelQuery: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Its answers for a new revision, the state of its workers, or what it found at its start.
        package var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The revision whose ConfigMap gets the response.
        package var revision: String { get { json[string: "revision"] } set { json[string: "revision"] = newValue } }
        /// The pod that is asked.
        package var pod: String { get { json[string: "pod"] } set { json[string: "pod"] = newValue } }
    }

    package struct ModelRollback: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// That revision.
        package var to: String { get { json[string: "to"] } set { json[string: "to"] = newValue } }
        /// The revision that was undone.
        package var from: String { get { json[string: "from"] } set { json[string: "from"] = newValue } }
    }

    package struct ModelRollout: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Progressive (the default) starts the new revision first; Recreate stops the old first.
        package var strategy: String { get { json[string: "strategy"] } set { json[string: "strategy"] = newValue } }
        /// Shares of requests that the new revision gets in turn, before it gets all.
        package var steps: [ModelsV1alpha1.ModelRolloutStep] { get { json[views: "steps"] } set { json[views: "steps"] = newValue } }
        /// First send it copies of live requests, and discard its responses.
        package var shadow: ModelsV1alpha1.ModelShadow { get { json[view: "shadow"] } set { json[view: "shadow"] = newValue } }
        /// When it is rolled back.
        package var analysis: ModelsV1alpha1.ModelAnalysis { get { json[view: "analysis"] } set { json[view: "analysis"] = newValue } }
        /// How long the old revision is kept once the new has all requests. Defaults to 30.
        package var verifySeconds: Seconds? { get { json[secondsOrNil: "verifySeconds"] } set { json[secondsOrNil: "verifySeconds"] = newValue } }
        /// How long after its promotion a revision is still rolled back. Defaults to 600.
        package var fallbackSeconds: Seconds? { get { json[secondsOrNil: "fallbackSeconds"] } set { json[secondsOrNil: "fallbackSeconds"] = newValue } }
        /// Requests that a new revision must answer as expected before it gets any traffic.
        package var checks: [ModelsV1alpha1.ModelCheck] { get { json[views: "checks"] } set { json[views: "checks"] = newValue } }
        /// Repeat its failed requests on the old revision. Set to false if they have side effects.
        package var replay: Bool? { get { json[boolOrNil: "replay"] } set { json[boolOrNil: "replay"] = newValue } }
        /// Requests with the same value of this header go to the same revision.
        package var sessionHeader: String { get { json[string: "sessionHeader"] } set { json[string: "sessionHeader"] = newValue } }
        /// Is asked at the end of each step.
        package var webhook: ModelsV1alpha1.ModelWebhook { get { json[view: "webhook"] } set { json[view: "webhook"] = newValue } }
        /// True refuses a Python model that fails the serving version's rows; false skips the comparison.
        package var compare: Bool? { get { json[boolOrNil: "compare"] } set { json[boolOrNil: "compare"] = newValue } }
        /// The share of the example's answers that may differ from the serving version's.
        package var maxChangedPercent: Int? { get { json[intOrNil: "maxChangedPercent"] } set { json[intOrNil: "maxChangedPercent"] = newValue } }
        /// How far a number or a probability may move and count as unchanged. Defaults to 1 for a number and 25 for a probability, or 0.001 if maxChangedPercent is 0.
        package var tolerancePercent: Double? { get { json[number: "tolerancePercent"] } set { json[number: "tolerancePercent"] = newValue } }
    }

    package struct ModelRolloutStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Identifies this attempt.
        package var id: String { get { json[string: "id"] } set { json[string: "id"] = newValue } }
        /// The revision that is being tried.
        package var revision: String { get { json[string: "revision"] } set { json[string: "revision"] = newValue } }
        /// Paused is a canary that waits for promotion.
        package var phase: String { get { json[string: "phase"] } set { json[string: "phase"] = newValue } }
        /// The stage, counted from 0.
        package var step: Int? { get { json[intOrNil: "step"] } set { json[intOrNil: "step"] = newValue } }
        /// The revision's share of requests.
        package var percent: Int? { get { json[intOrNil: "percent"] } set { json[intOrNil: "percent"] = newValue } }
        /// When the revision first was ready.
        package var startTime: WallTime? { get { json[time: "startTime"] } set { json[time: "startTime"] = newValue } }
        /// When the stage began.
        package var stepStartTime: WallTime? { get { json[time: "stepStartTime"] } set { json[time: "stepStartTime"] = newValue } }
        /// Its requests before the stage.
        package var stepStartRequests: Int? { get { json[intOrNil: "stepStartRequests"] } set { json[intOrNil: "stepStartRequests"] = newValue } }
        /// The deadline of this attempt.
        package var progressDeadlineSeconds: Seconds { get { json[seconds: "progressDeadlineSeconds"] } set { json[seconds: "progressDeadlineSeconds"] = newValue } }
        /// Requests, errors and latency so far.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    package struct ModelRolloutStep: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Requests that the new revision must answer. Defaults to 20.
        package var minRequests: Int? { get { json[intOrNil: "minRequests"] } set { json[intOrNil: "minRequests"] = newValue } }
        /// The least time that it lasts.
        package var minSeconds: Seconds { get { json[seconds: "minSeconds"] } set { json[seconds: "minSeconds"] = newValue } }
        /// The share, 1 to 100.
        package var percent: Int { get { json[int: "percent"] } set { json[int: "percent"] = newValue } }
    }

    package struct ModelRows: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// CSV, JSON or JSON Lines, with or without expected answers.
        package var data: String { get { json[string: "data"] } set { json[string: "data"] = newValue } }
        /// The column with the expected answers, or `none`.
        package var expectedColumn: String { get { json[string: "expectedColumn"] } set { json[string: "expectedColumn"] = newValue } }
        /// The types that some of its columns had in training.
        package var types: [ModelsV1alpha1.ModelInput] { get { json[views: "types"] } set { json[views: "types"] = newValue } }
    }

    package struct ModelScalingStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The replicas that the load needs.
        package var desiredReplicas: Int? { get { json[intOrNil: "desiredReplicas"] } set { json[intOrNil: "desiredReplicas"] = newValue } }
        /// When all of them were last needed.
        package var lastNeededTime: WallTime? { get { json[time: "lastNeededTime"] } set { json[time: "lastNeededTime"] = newValue } }
        /// Why `scaleMetrics` are not followed.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    package struct ModelSchema: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Whether a row has named columns (the default), unnamed columns, or is one value.
        package var layout: String { get { json[string: "layout"] } set { json[string: "layout"] = newValue } }
        /// The columns or tensors, in the model's order.
        package var inputs: [ModelsV1alpha1.ModelInput] { get { json[views: "inputs"] } set { json[views: "inputs"] = newValue } }
        /// What a pipeline's own first step takes in place of a DataFrame: an array, or texts.
        package var argument: String { get { json[string: "argument"] } set { json[string: "argument"] = newValue } }
    }

    package struct ModelShadow: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Requests that the new revision must answer. Defaults to 20.
        package var minRequests: Int? { get { json[intOrNil: "minRequests"] } set { json[intOrNil: "minRequests"] = newValue } }
        /// The least time that it lasts.
        package var minSeconds: Seconds { get { json[seconds: "minSeconds"] } set { json[seconds: "minSeconds"] = newValue } }
    }

    package struct ModelSpec: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The format of its files.
        package var format: ModelsV1alpha1.ModelFormat { get { json[view: "format"] } set { json[view: "format"] = newValue } }
        /// Its version, as in `1` or `2026-05-01`.
        package var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
        /// An `hf`, `s3`, `gs`, `oci`, `models`, `runs`, `pvc`, `https`, `file`, `data` or `upload` URI.
        package var uri: String { get { json[string: "uri"] } set { json[string: "uri"] = newValue } }
        /// The SHA-256 of its files, in hexadecimal.
        package var sha256: String { get { json[string: "sha256"] } set { json[string: "sha256"] = newValue } }
        /// The name that all versions share. Defaults to the object's name.
        package var modelName: String { get { json[string: "modelName"] } set { json[string: "modelName"] = newValue } }
        /// The training framework.
        package var framework: String { get { json[string: "framework"] } set { json[string: "framework"] = newValue } }
        /// Evaluation metrics, as decimal numbers.
        package var metrics: StringMap { get { json[view: "metrics"] } set { json[view: "metrics"] = newValue } }
        /// Training hyperparameters.
        package var parameters: StringMap { get { json[view: "parameters"] } set { json[view: "parameters"] = newValue } }
        /// Its lineage.
        package var lineage: ModelsV1alpha1.ModelLineage { get { json[view: "lineage"] } set { json[view: "lineage"] = newValue } }
        /// Names such as `champion` by which deployments can select this version.
        package var aliases: [String] { get { json[strings: "aliases"] } set { json[strings: "aliases"] = newValue } }
        /// Fills nodes' caches with it ahead.
        package var prefetch: ModelsV1alpha1.ModelPrefetch { get { json[view: "prefetch"] } set { json[view: "prefetch"] = newValue } }
        /// The size of an upload. It counts against the quota's requests.storage.
        package var sizeBytes: Int { get { json[int: "sizeBytes"] } set { json[int: "sizeBytes"] = newValue } }
        /// Its Python and packages. By default they are read from its files.
        package var python: ModelsV1alpha1.ModelPython { get { json[view: "python"] } set { json[view: "python"] = newValue } }
        /// Its inputs. By default they are read from its files and its example.
        package var schema: ModelsV1alpha1.ModelSchema { get { json[view: "schema"] } set { json[view: "schema"] = newValue } }
        /// Rows that a replica must answer to become ready.
        package var example: ModelsV1alpha1.ModelRows { get { json[view: "example"] } set { json[view: "example"] = newValue } }
        /// The Secret with the source's credentials.
        package var secretName: String { get { json[string: "secretName"] } set { json[string: "secretName"] = newValue } }
        /// Shell patterns that select files of a directory, prefix or repository.
        package var include: [String] { get { json[strings: "include"] } set { json[strings: "include"] = newValue } }
        /// Unpack the file, a tar or zip archive. Defaults to the runtime's unpackArchives.
        package var unpack: Bool? { get { json[boolOrNil: "unpack"] } set { json[boolOrNil: "unpack"] = newValue } }
    }

    package struct ModelStates: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The state of the active model.
        package var activeModelState: String { get { json[string: "activeModelState"] } set { json[string: "activeModelState"] = newValue } }
        /// The state of the target model.
        package var targetModelState: String { get { json[string: "targetModelState"] } set { json[string: "targetModelState"] = newValue } }
    }

    package struct ModelStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The generation that this status describes.
        package var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        /// Pending, Ready or Failed.
        package var phase: String { get { json[string: "phase"] } set { json[string: "phase"] = newValue } }
        /// The size of its files.
        package var sizeBytes: Int { get { json[int: "sizeBytes"] } set { json[int: "sizeBytes"] = newValue } }
        /// Deployments that use it.
        package var deployments: [String] { get { json[strings: "deployments"] } set { json[strings: "deployments"] = newValue } }
        /// The latest observations of its state.
        package var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        /// The SHA-256 that a node computed.
        package var sha256: String { get { json[string: "sha256"] } set { json[string: "sha256"] = newValue } }
        /// When a deployment first loaded it. Its source is immutable from then on.
        package var firstServedTime: WallTime? { get { json[time: "firstServedTime"] } set { json[time: "firstServedTime"] = newValue } }
        /// How far `spec.prefetch` is.
        package var prefetch: ModelsV1alpha1.ModelPrefetchStatus { get { json[view: "prefetch"] } set { json[view: "prefetch"] = newValue } }
        /// Set once a server has all of an upload, and again once the backups have it.
        package var upload: String { get { json[string: "upload"] } set { json[string: "upload"] = newValue } }
        /// The Python and the lock of its first start, unless the spec has them.
        package var python: ModelsV1alpha1.ModelPython { get { json[view: "python"] } set { json[view: "python"] = newValue } }
        /// The schema of its first start, unless the spec has one.
        package var schema: ModelsV1alpha1.ModelSchema { get { json[view: "schema"] } set { json[view: "schema"] = newValue } }
    }

    package struct ModelWebhook: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// A Service of this namespace that selects pods.
        package var service: String { get { json[string: "service"] } set { json[string: "service"] = newValue } }
        /// Its port, which speaks plain HTTP. Defaults to 80.
        package var port: Int? { get { json[intOrNil: "port"] } set { json[intOrNil: "port"] = newValue } }
        /// With its query. Defaults to /.
        package var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
    }

    package struct ServingRuntime: JSONView, BuiltInKind {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package static var groupVersionKind: GroupVersionKind { GroupVersionKind("models.keelson.dev/v1alpha1", "ServingRuntime") }
        /// Which formats it serves, and how it is started.
        package var spec: ModelsV1alpha1.ServingRuntimeSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    package struct ServingRuntimeSpec: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The formats.
        package var supportedModelFormats: [ModelsV1alpha1.SupportedModelFormat] { get { json[views: "supportedModelFormats"] } set { json[views: "supportedModelFormats"] = newValue } }
        /// Its containers. Arguments may use templates such as `{{.Path}}`.
        package var containers: [CoreV1.Container] { get { json[views: "containers"] } set { json[views: "containers"] = newValue } }
        /// The supported protocols; v2 is the Open Inference Protocol.
        package var protocolVersions: [String] { get { json[strings: "protocolVersions"] } set { json[strings: "protocolVersions"] = newValue } }
        /// Has no effect: each pod serves one model.
        package var multiModel: Bool { get { json[bool: "multiModel"] } set { json[bool: "multiModel"] = newValue } }
        /// Excludes it from new deployments.
        package var disabled: Bool { get { json[bool: "disabled"] } set { json[bool: "disabled"] = newValue } }
        /// Has no effect: a ModelDeployment sets its replicas.
        package var replicas: Int { get { json[int: "replicas"] } set { json[int: "replicas"] = newValue } }
        /// Labels that nodes must have.
        package var nodeSelector: StringMap { get { json[view: "nodeSelector"] } set { json[view: "nodeSelector"] = newValue } }
        /// Node taints that the pods tolerate.
        package var tolerations: [CoreV1.Toleration] { get { json[views: "tolerations"] } set { json[views: "tolerations"] = newValue } }
        /// Volumes that its containers can mount.
        package var volumes: [CoreV1.Volume] { get { json[views: "volumes"] } set { json[views: "volumes"] = newValue } }
        /// Unpack models whose URI ends in .tar, .tar.gz, .tgz or .zip.
        package var unpackArchives: Bool { get { json[bool: "unpackArchives"] } set { json[bool: "unpackArchives"] = newValue } }
        /// As NAME==VERSION. Each node installs them once, for containers without an image.
        package var pythonPackages: [String] { get { json[strings: "pythonPackages"] } set { json[strings: "pythonPackages"] = newValue } }
    }

    package struct SupportedModelFormat: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Its name.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Its version; all if empty.
        package var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
        /// Allows automatic selection for this format.
        package var autoSelect: Bool { get { json[bool: "autoSelect"] } set { json[bool: "autoSelect"] = newValue } }
        /// The runtime with the highest priority is selected.
        package var priority: Int { get { json[int: "priority"] } set { json[int: "priority"] = newValue } }
    }

    package struct TrafficTarget: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The version.
        package var revisionName: String { get { json[string: "revisionName"] } set { json[string: "revisionName"] = newValue } }
        /// Its share, in percent.
        package var percent: Int? { get { json[intOrNil: "percent"] } set { json[intOrNil: "percent"] = newValue } }
        /// Whether it is the newest version.
        package var latestRevision: Bool? { get { json[boolOrNil: "latestRevision"] } set { json[boolOrNil: "latestRevision"] = newValue } }
        /// A name that addresses this revision directly.
        package var tag: String { get { json[string: "tag"] } set { json[string: "tag"] = newValue } }
    }
}

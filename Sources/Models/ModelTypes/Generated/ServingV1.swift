// Generated from Sources/Tools/Generate/Schemas by `make views`. Do not edit.
// swift-format-ignore-file

package import Objects
package import ResourceModel

package enum ServingV1 {
    /// The annotation keelson.dev/gateway of a model's Service.
    package struct GatewaySettings: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(model: String? = nil, logger: PayloadSink? = nil, deployment: String? = nil, concurrency: Int? = nil, timeoutSeconds: Int? = nil, queueLimit: Int? = nil, queueSeconds: Int? = nil, openAI: JSON? = nil, scaleMetrics: [String]? = nil, backlog: Backlog? = nil, trial: Trial? = nil) {
            json = .emptyObject
            if let model { self.model = model }
            if let logger { self.logger = logger }
            if let deployment { self.deployment = deployment }
            if let concurrency { self.concurrency = concurrency }
            if let timeoutSeconds { self.timeoutSeconds = timeoutSeconds }
            if let queueLimit { self.queueLimit = queueLimit }
            if let queueSeconds { self.queueSeconds = queueSeconds }
            if let openAI { self.openAI = openAI }
            if let scaleMetrics { self.scaleMetrics = scaleMetrics }
            if let backlog { self.backlog = backlog }
            if let trial { self.trial = trial }
        }
        package var model: String? { get { json[stringOrNil: "model"] } set { json[stringOrNil: "model"] = newValue } }
        package var logger: PayloadSink? { get { json[viewOrNil: "logger"] } set { json[viewOrNil: "logger"] = newValue } }
        package var deployment: String? { get { json[stringOrNil: "deployment"] } set { json[stringOrNil: "deployment"] = newValue } }
        package var concurrency: Int? { get { json[intOrNil: "concurrency"] } set { json[intOrNil: "concurrency"] = newValue } }
        package var timeoutSeconds: Int? { get { json[intOrNil: "timeoutSeconds"] } set { json[intOrNil: "timeoutSeconds"] = newValue } }
        package var queueLimit: Int? { get { json[intOrNil: "queueLimit"] } set { json[intOrNil: "queueLimit"] = newValue } }
        package var queueSeconds: Int? { get { json[intOrNil: "queueSeconds"] } set { json[intOrNil: "queueSeconds"] = newValue } }
        package var openAI: JSON? { get { json["openAI"] } set { json["openAI"] = newValue } }
        package var scaleMetrics: [String] { get { json[strings: "scaleMetrics"] } set { json[strings: "scaleMetrics"] = newValue } }
        package var backlog: Backlog { get { json[view: "backlog"] } set { json[view: "backlog"] = newValue } }
        package var trial: Trial? { get { json[viewOrNil: "trial"] } set { json[viewOrNil: "trial"] = newValue } }
    }

    /// The most replicas, and the requests that each should have in flight.
    package struct Backlog: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(replicas: Int? = nil, requests: Int? = nil) {
            json = .emptyObject
            if let replicas { self.replicas = replicas }
            if let requests { self.requests = requests }
        }
        package var replicas: Int? { get { json[intOrNil: "replicas"] } set { json[intOrNil: "replicas"] = newValue } }
        package var requests: Int? { get { json[intOrNil: "requests"] } set { json[intOrNil: "requests"] = newValue } }
    }

    /// A rollout that the gateways observe.
    package struct Trial: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(id: String? = nil, candidate: String? = nil, stable: String? = nil, shadows: Bool? = nil, analysis: ModelsV1alpha1.ModelAnalysis? = nil, sessionHeader: String? = nil, webhook: Webhook? = nil, checks: [JSON]? = nil, replays: Bool? = nil, margins: Margins? = nil) {
            json = .emptyObject
            if let id { self.id = id }
            if let candidate { self.candidate = candidate }
            if let stable { self.stable = stable }
            if let shadows { self.shadows = shadows }
            if let analysis { self.analysis = analysis }
            if let sessionHeader { self.sessionHeader = sessionHeader }
            if let webhook { self.webhook = webhook }
            if let checks { self.checks = checks }
            if let replays { self.replays = replays }
            if let margins { self.margins = margins }
        }
        package var id: String { get { json[string: "id"] } set { json[string: "id"] = newValue } }
        package var candidate: String { get { json[string: "candidate"] } set { json[string: "candidate"] = newValue } }
        package var stable: String { get { json[string: "stable"] } set { json[string: "stable"] = newValue } }
        package var shadows: Bool { get { json[bool: "shadows"] } set { json[bool: "shadows"] = newValue } }
        package var analysis: ModelsV1alpha1.ModelAnalysis { get { json[view: "analysis"] } set { json[view: "analysis"] = newValue } }
        package var sessionHeader: String? { get { json[stringOrNil: "sessionHeader"] } set { json[stringOrNil: "sessionHeader"] = newValue } }
        package var webhook: Webhook? { get { json[viewOrNil: "webhook"] } set { json[viewOrNil: "webhook"] = newValue } }
        package var checks: [JSON] { get { json[items: "checks"] } set { json[items: "checks"] = newValue } }
        package var replays: Bool? { get { json[boolOrNil: "replays"] } set { json[boolOrNil: "replays"] = newValue } }
        package var margins: Margins { get { json[view: "margins"] } set { json[view: "margins"] = newValue } }
    }

    /// The limits of a trial, as a gateway keeps them.
    package struct Margins: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(errorPercent: Int? = nil, latencyPercent: Int? = nil, disagreementPercent: Int? = nil) {
            json = .emptyObject
            if let errorPercent { self.errorPercent = errorPercent }
            if let latencyPercent { self.latencyPercent = latencyPercent }
            if let disagreementPercent { self.disagreementPercent = disagreementPercent }
        }
        package var errorPercent: Int { get { json[int: "errorPercent"] } set { json[int: "errorPercent"] = newValue } }
        package var latencyPercent: Int? { get { json[intOrNil: "latencyPercent"] } set { json[intOrNil: "latencyPercent"] = newValue } }
        package var disagreementPercent: Int? { get { json[intOrNil: "disagreementPercent"] } set { json[intOrNil: "disagreementPercent"] = newValue } }
    }

    /// A rollout's webhook with the request to send.
    package struct Webhook: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(service: String? = nil, port: Int? = nil, path: String? = nil, body: WebhookRequest? = nil) {
            json = .emptyObject
            if let service { self.service = service }
            if let port { self.port = port }
            if let path { self.path = path }
            if let body { self.body = body }
        }
        package var service: String? { get { json[stringOrNil: "service"] } set { json[stringOrNil: "service"] = newValue } }
        package var port: Int? { get { json[intOrNil: "port"] } set { json[intOrNil: "port"] = newValue } }
        package var path: String? { get { json[stringOrNil: "path"] } set { json[stringOrNil: "path"] = newValue } }
        package var body: WebhookRequest { get { json[view: "body"] } set { json[view: "body"] = newValue } }
    }

    /// What a rollout's webhook is asked.
    package struct WebhookRequest: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(namespace: String? = nil, name: String? = nil, id: String? = nil, revision: String? = nil, phase: String? = nil, step: Int? = nil, percent: Int? = nil, version: String? = nil, stableRevision: String? = nil, stableVersion: String? = nil) {
            json = .emptyObject
            if let namespace { self.namespace = namespace }
            if let name { self.name = name }
            if let id { self.id = id }
            if let revision { self.revision = revision }
            if let phase { self.phase = phase }
            if let step { self.step = step }
            if let percent { self.percent = percent }
            if let version { self.version = version }
            if let stableRevision { self.stableRevision = stableRevision }
            if let stableVersion { self.stableVersion = stableVersion }
        }
        package var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var id: String? { get { json[stringOrNil: "id"] } set { json[stringOrNil: "id"] = newValue } }
        package var revision: String { get { json[string: "revision"] } set { json[string: "revision"] = newValue } }
        package var phase: String { get { json[string: "phase"] } set { json[string: "phase"] = newValue } }
        package var step: Int? { get { json[intOrNil: "step"] } set { json[intOrNil: "step"] = newValue } }
        package var percent: Int? { get { json[intOrNil: "percent"] } set { json[intOrNil: "percent"] = newValue } }
        package var version: String? { get { json[stringOrNil: "version"] } set { json[stringOrNil: "version"] = newValue } }
        package var stableRevision: String? { get { json[stringOrNil: "stableRevision"] } set { json[stringOrNil: "stableRevision"] = newValue } }
        package var stableVersion: String? { get { json[stringOrNil: "stableVersion"] } set { json[stringOrNil: "stableVersion"] = newValue } }
    }

    /// Where requests and responses are logged.
    package struct PayloadSink: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(url: String? = nil, mode: String? = nil, metadataHeaders: [String]? = nil, labels: StringMap? = nil, host: String? = nil, addresses: [String]? = nil) {
            json = .emptyObject
            if let url { self.url = url }
            if let mode { self.mode = mode }
            if let metadataHeaders { self.metadataHeaders = metadataHeaders }
            if let labels { self.labels = labels }
            if let host { self.host = host }
            if let addresses { self.addresses = addresses }
        }
        package var url: String? { get { json[stringOrNil: "url"] } set { json[stringOrNil: "url"] = newValue } }
        package var mode: String { get { json[string: "mode"] } set { json[string: "mode"] = newValue } }
        package var metadataHeaders: [String] { get { json[strings: "metadataHeaders"] } set { json[strings: "metadataHeaders"] = newValue } }
        package var labels: StringMap { get { json[view: "labels"] } set { json[view: "labels"] = newValue } }
        package var host: String? { get { json[stringOrNil: "host"] } set { json[stringOrNil: "host"] = newValue } }
        package var addresses: [String] { get { json[strings: "addresses"] } set { json[strings: "addresses"] = newValue } }
    }

    /// The data of a model's ControllerRevision.
    package struct RevisionData: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(spec: ModelsV1alpha1.ModelDeploymentSpec? = nil, runtime: RuntimeRecord? = nil) {
            json = .emptyObject
            if let spec { self.spec = spec }
            if let runtime { self.runtime = runtime }
        }
        package var spec: ModelsV1alpha1.ModelDeploymentSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        package var runtime: RuntimeRecord? { get { json[viewOrNil: "runtime"] } set { json[viewOrNil: "runtime"] = newValue } }
    }

    /// The runtime that a revision was made with.
    package struct RuntimeRecord: JSONView, ObjectView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(builtIn: Bool? = nil, runsImages: Bool? = nil) {
            json = .emptyObject
            if let builtIn { self.builtIn = builtIn }
            if let runsImages { self.runsImages = runsImages }
        }
        package var builtIn: Bool { get { json[bool: "builtIn"] } set { json[bool: "builtIn"] = newValue } }
        package var runsImages: Bool? { get { json[boolOrNil: "runsImages"] } set { json[boolOrNil: "runsImages"] = newValue } }
    }

    /// What the Python server has found at its start.
    package struct ReplicaReport: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(lock: String? = nil, schema: ModelsV1alpha1.ModelSchema? = nil, comparison: Comparison? = nil, contract: ModelsV1alpha1.ModelContract? = nil) {
            json = .emptyObject
            if let lock { self.lock = lock }
            if let schema { self.schema = schema }
            if let comparison { self.comparison = comparison }
            if let contract { self.contract = contract }
        }
        package var lock: String { get { json[string: "lock"] } set { json[string: "lock"] = newValue } }
        package var schema: ModelsV1alpha1.ModelSchema { get { json[view: "schema"] } set { json[view: "schema"] = newValue } }
        package var comparison: Comparison { get { json[view: "comparison"] } set { json[view: "comparison"] = newValue } }
        package var contract: ModelsV1alpha1.ModelContract { get { json[view: "contract"] } set { json[view: "contract"] = newValue } }
    }

    /// A revision's answers beside the serving one's. Without rows, the message says why.
    package struct Comparison: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(rows: Int? = nil, changed: Int? = nil, generated: Bool? = nil, fails: Bool? = nil, message: String? = nil, table: String? = nil, breach: String? = nil, adapted: Bool? = nil) {
            json = .emptyObject
            if let rows { self.rows = rows }
            if let changed { self.changed = changed }
            if let generated { self.generated = generated }
            if let fails { self.fails = fails }
            if let message { self.message = message }
            if let table { self.table = table }
            if let breach { self.breach = breach }
            if let adapted { self.adapted = adapted }
        }
        package var rows: Int { get { json[int: "rows"] } set { json[int: "rows"] = newValue } }
        package var changed: Int { get { json[int: "changed"] } set { json[int: "changed"] = newValue } }
        package var generated: Bool { get { json[bool: "generated"] } set { json[bool: "generated"] = newValue } }
        package var fails: Bool { get { json[bool: "fails"] } set { json[bool: "fails"] = newValue } }
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        package var table: String { get { json[string: "table"] } set { json[string: "table"] = newValue } }
        package var breach: String { get { json[string: "breach"] } set { json[string: "breach"] = newValue } }
        package var adapted: Bool { get { json[bool: "adapted"] } set { json[bool: "adapted"] = newValue } }
    }

    /// The first line of the response to a batch of a file.
    package struct ScoredBatch: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(rows: Int? = nil, header: String? = nil, version: String? = nil) {
            json = .emptyObject
            if let rows { self.rows = rows }
            if let header { self.header = header }
            if let version { self.version = version }
        }
        package var rows: Int { get { json[int: "rows"] } set { json[int: "rows"] = newValue } }
        package var header: String { get { json[string: "header"] } set { json[string: "header"] = newValue } }
        package var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
    }

    /// Why there is no baseline, or why a worker was replaced.
    package struct ReplicaProblem: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(problem: String? = nil) {
            json = .emptyObject
            if let problem { self.problem = problem }
        }
        package var problem: String { get { json[string: "problem"] } set { json[string: "problem"] = newValue } }
    }

    /// The settings of `keelson model install`.
    package struct ControllerSettings: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(image: String? = nil, gatewayReplicas: Int? = nil, namespaces: [String]? = nil, pullSecret: String? = nil) {
            json = .emptyObject
            if let image { self.image = image }
            if let gatewayReplicas { self.gatewayReplicas = gatewayReplicas }
            if let namespaces { self.namespaces = namespaces }
            if let pullSecret { self.pullSecret = pullSecret }
        }
        package var image: String { get { json[string: "image"] } set { json[string: "image"] = newValue } }
        package var gatewayReplicas: Int? { get { json[intOrNil: "gatewayReplicas"] } set { json[intOrNil: "gatewayReplicas"] = newValue } }
        package var namespaces: [String] { get { json[strings: "namespaces"] } set { json[strings: "namespaces"] = newValue } }
        package var pullSecret: String? { get { json[stringOrNil: "pullSecret"] } set { json[stringOrNil: "pullSecret"] = newValue } }
    }

    /// The Service that a gateway pod serves.
    package struct GatewayPodSettings: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(service: String? = nil) {
            json = .emptyObject
            if let service { self.service = service }
        }
        package var service: String { get { json[string: "service"] } set { json[string: "service"] = newValue } }
    }

    /// What an init container downloads, and where its inputs are mounted.
    package struct DownloadSettings: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(volume: CoreV1.Volume? = nil, namespace: String? = nil, directory: String? = nil, claim: String? = nil, secret: String? = nil, uploads: String? = nil) {
            json = .emptyObject
            if let volume { self.volume = volume }
            if let namespace { self.namespace = namespace }
            if let directory { self.directory = directory }
            if let claim { self.claim = claim }
            if let secret { self.secret = secret }
            if let uploads { self.uploads = uploads }
        }
        package var volume: CoreV1.Volume? { get { json[viewOrNil: "volume"] } set { json[viewOrNil: "volume"] = newValue } }
        package var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        package var directory: String { get { json[string: "directory"] } set { json[string: "directory"] = newValue } }
        package var claim: String? { get { json[stringOrNil: "claim"] } set { json[stringOrNil: "claim"] = newValue } }
        package var secret: String? { get { json[stringOrNil: "secret"] } set { json[stringOrNil: "secret"] = newValue } }
        package var uploads: String? { get { json[stringOrNil: "uploads"] } set { json[stringOrNil: "uploads"] = newValue } }
    }

    /// The ports that must fall quiet before a replica stops.
    package struct DrainSettings: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(ports: [Int]? = nil, seconds: Int? = nil) {
            json = .emptyObject
            if let ports { self.ports = ports }
            if let seconds { self.seconds = seconds }
        }
        package var ports: [Int] { get { json[ints: "ports"] } set { json[ints: "ports"] = newValue } }
        package var seconds: Int { get { json[int: "seconds"] } set { json[int: "seconds"] = newValue } }
    }
}

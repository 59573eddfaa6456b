internal import AdmissionControl
internal import Authorization
internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// The objects that configure admission, aggregation and fairness, in memory and compiled. A write consults
/// it under one lock, without the store or the event loop.
///
/// Watches of the store keep it current. This server's own writes are recorded at once as well, so
/// that a configuration is in force when its creation is acknowledged.
final class AdmissionState: Sendable {
    enum Source: String, CaseIterable, Sendable {
        case mutatingWebhooks = "mutatingwebhookconfigurations"
        case validatingWebhooks = "validatingwebhookconfigurations"
        case policies = "validatingadmissionpolicies"
        case bindings = "validatingadmissionpolicybindings"
        case mutatingPolicies = "mutatingadmissionpolicies"
        case mutatingBindings = "mutatingadmissionpolicybindings"
        case priorityClasses = "priorityclasses"
        case runtimeClasses = "runtimeclasses"
        case apiServices = "apiservices"
        case limitRanges = "limitranges"
        case quotas = "resourcequotas"
        case namespaces
        case serviceAccounts = "serviceaccounts"
        case flowSchemas = "flowschemas"
        case priorityLevels = "prioritylevelconfigurations"

        init?(_ kind: KindDefinition) {
            guard let source = Source(rawValue: kind.resource), source.group == kind.group else {
                return nil
            }
            self = source
        }

        var group: String {
            switch self {
            case .limitRanges, .quotas, .namespaces, .serviceAccounts: ""
            case .priorityClasses: "scheduling.k8s.io"
            case .runtimeClasses: "node.k8s.io"
            case .apiServices: "apiregistration.k8s.io"
            case .flowSchemas, .priorityLevels: FlowConfiguration.group
            default: "admissionregistration.k8s.io"
            }
        }

        var keys: RegistryKeys {
            RegistryKeys(
                group: group, resource: rawValue,
                isNamespaced: self == .limitRanges || self == .quotas || self == .serviceAccounts)
        }
    }

    enum Mutator: Sendable {
        case policy(AdmissionPolicy, PolicyBinding)
        case webhook(Webhook)
    }

    /// Webhooks and policies, in the order in which they apply.
    struct Hooks: Sendable {
        var mutating: [Mutator] = []
        var validating: [Webhook] = []
        var policies: [(policy: AdmissionPolicy, binding: PolicyBinding)] = []

        var isEmpty: Bool { mutating.isEmpty && validating.isEmpty && policies.isEmpty }
    }

    private struct Entry: Sendable {
        var revision: Revision
        var json: JSON
        var webhooks: [Webhook] = []
        var policy: AdmissionPolicy?
    }

    private struct Table: Sendable {
        /// By namespace (empty at cluster scope) and name.
        var entries: [String: [String: Entry]] = [:]
        /// How far the watch has come.
        var watched: Revision = .zero
        /// Own deletions that the watch has yet to report: older events must not undo them.
        var deletions: [String: Revision] = [:]
    }

    private struct State: Sendable {
        var tables: [Source: Table] = [:]
        var hooks: Hooks = Hooks()
        var staleQuotas: Set<String> = []

        func entries(_ source: Source, in namespace: String = "") -> [Entry] {
            tables[source]?.entries[namespace]?.sorted { $0.key < $1.key }.map(\.value) ?? []
        }
    }

    private let state: Mutex<State> = Mutex(State())
    let quotaWork: Wakeups = Wakeups()
    let aggregationWork: Wakeups = Wakeups()
    let flowWork: Wakeups = Wakeups()
    /// Grows with each change of a FlowSchema or a PriorityLevelConfiguration.
    let flowVersion: Atomic<Int> = Atomic(0)

    var hooks: Hooks { state.withLock { $0.hooks } }

    /// Sorted by name.
    func objects(_ source: Source, in namespace: String = "") -> [JSON] {
        state.withLock { $0.entries(source, in: namespace) }.map(\.json)
    }

    func object(_ source: Source, named name: String, in namespace: String = "") -> JSON? {
        state.withLock { $0.tables[source]?.entries[namespace]?[name]?.json }
    }

    func hasQuotas(in namespace: String) -> Bool {
        state.withLock { $0.tables[.quotas]?.entries[namespace] != nil }
    }

    /// - Parameter place: `NAMESPACE/NAME`, or the name alone.
    /// - Parameter json: nil for a deletion.
    func record(_ source: Source, place: String, _ json: JSON?, at revision: Revision) {
        let parts: [String] = place.split(separator: "/", maxSplits: 1).map(String.init)
        let namespace: String = parts.count > 1 ? parts[0] : ""
        let name: String = parts.last ?? ""
        let entry: Entry? = json.map { Self.entry($0, source, revision) }
        state.withLock { state in
            var table: Table = state.tables.removeValue(forKey: source) ?? Table()
            let known: Revision? =
                table.entries[namespace]?[name]?.revision ?? table.deletions[place]
            if revision > max(table.watched, known ?? .zero) {
                table.entries[namespace, default: [:]][name] = entry
                table.deletions[place] = entry == nil ? revision : nil
                if table.entries[namespace]?.isEmpty == true { table.entries[namespace] = nil }
            }
            state.tables[source] = table
            if source.group == Source.policies.group { state.hooks = Self.hooks(in: state) }
        }
        if source.group == FlowConfiguration.group {
            flowVersion.add(1, ordering: .releasing)
            flowWork.send()
        }
        if source == .apiServices { aggregationWork.send() }
        if source == .quotas, let json, !ResourceQuota(json).isCurrent { recount(in: namespace) }
    }

    /// Everything up to a revision has been recorded.
    func advance(_ source: Source, to revision: Revision) {
        state.withLock { state in
            var table: Table = state.tables.removeValue(forKey: source) ?? Table()
            table.watched = max(table.watched, revision)
            table.deletions = table.deletions.filter { $0.value > revision }
            state.tables[source] = table
        }
    }

    func watched(_ source: Source) -> Revision {
        state.withLock { $0.tables[source]?.watched ?? .zero }
    }

    func places(_ source: Source) -> [String] {
        state.withLock { $0.tables[source]?.entries ?? [:] }.flatMap { namespace, entries in
            entries.keys.map { namespace.isEmpty ? $0 : "\(namespace)/\($0)" }
        }
    }

    /// Asks for the usage of a namespace's quotas to be counted again.
    func recount(in namespace: String) {
        state.withLock { _ = $0.staleQuotas.insert(namespace) }
        quotaWork.send()
    }

    func takeStaleQuotas() -> Set<String> {
        state.withLock { state in
            defer { state.staleQuotas = [] }
            return state.staleQuotas
        }
    }

    private static func entry(_ given: JSON, _ source: Source, _ revision: Revision) -> Entry {
        var entry: Entry = Entry(revision: revision, json: given)
        entry.json["metadata"]?["managedFields"] = nil
        entry.json["metadata"]?["resourceVersion"] = .string("\(revision)")
        entry.webhooks = Webhook.all(in: given)
        if source == .policies || source == .mutatingPolicies {
            entry.policy = AdmissionPolicy(given)
        }
        return entry
    }

    private static func hooks(in state: State) -> Hooks {
        func bound(_ policies: Source, by bindings: Source) -> [(
            policy: AdmissionPolicy, binding: PolicyBinding
        )] {
            state.entries(bindings).compactMap { entry in
                let binding = PolicyBinding(entry.json)
                return state.tables[policies]?.entries[""]?[binding.policyName]?.policy.map {
                    ($0, binding)
                }
            }
        }
        let mutating: [Mutator] = bound(.mutatingPolicies, by: .mutatingBindings).map {
            .policy($0.policy, $0.binding)
        }
        return Hooks(
            mutating: mutating
                + state.entries(.mutatingWebhooks).flatMap(\.webhooks).map(Mutator.webhook),
            validating: state.entries(.validatingWebhooks).flatMap(\.webhooks),
            policies: bound(.policies, by: .bindings))
    }
}

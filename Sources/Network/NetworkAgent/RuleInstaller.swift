internal import Environment
internal import HostNetwork
internal import HostSystem
internal import Reconciliation
internal import ServiceModel
internal import ServiceRules

/// Keeps the kernel's nftables table equal to the Services, and knows to which endpoints it leads.
/// One task installs at a time.
actor RuleInstaller {
    /// All that the chains depend on.
    struct Inputs: Equatable, Sendable {
        /// Those with chains of their own.
        var services: [ServiceRecord]
        var node: NodeNetwork
        var isolation: PodIsolation?
        var reserved: [IPv4Address: ReservedPorts]
    }

    private let host: PodNetworkHost
    private let clockwork: Clockwork
    private var maps: EndpointMaps = EndpointMaps()
    /// Nil where it is unknown what the kernel has.
    private var installed: (inputs: Inputs, rules: ServiceRules)?
    /// Gone from `maps`, but in the kernel until the transaction is done.
    private var leaving: Set<IPv4Address> = []
    /// When endpoints left the rules, for the last minute or two.
    private(set) var retired: [IPv4Address: MonotonicInstant] = [:]
    /// The kernel's count of transactions when the table was last known to be right.
    private var generation: UInt32?
    /// Whether another program has changed some table since.
    private var isSuspect: Bool = false
    private var nextSweep: MonotonicInstant?

    init(host: PodNetworkHost, clockwork: Clockwork) {
        (self.host, self.clockwork) = (host, clockwork)
    }

    func leads(to endpoint: IPv4Address) -> Bool {
        maps.leads(to: endpoint) || leaving.contains(endpoint)
            || installed?.rules.endpoints.contains(endpoint) == true
    }

    /// Whether another program has removed the rules. After any transaction of another program the
    /// next `install` writes all of them, which is cheaper than to find out what it has changed.
    func findsRulesRemoved() async throws -> Bool {
        guard installed != nil else { return false }
        let now: UInt32? = await runBlocking(PodNetworkHost.rulesGeneration)
        guard now == nil || now != generation else { return false }
        isSuspect = now != nil
        guard await !runBlocking({ [host] in host.hasRules() }) else { return false }
        installed = nil
        return true
    }

    /// - Parameter changes: of the Services in the shared maps; nil removes one.
    func install(_ inputs: Inputs, changes: [ServiceKey: ServiceRecord?]) async throws {
        for (key, service) in changes { maps.set(service, for: key) }
        let rules: ServiceRules =
            installed.flatMap { $0.inputs == inputs ? $0.rules : nil }
            ?? ServiceRules(
                inputs.services, on: inputs.node, isolation: inputs.isolation,
                reserved: inputs.reserved)
        let old: ServiceRules? = installed?.rules
        let isKnown: Bool = installed?.inputs.node == inputs.node && !isSuspect
        let update: EndpointMaps.Update = maps.takeUpdate(on: inputs.node, isEmptied: !isKnown)
        leaving.formUnion(update.removed)
        do {
            generation = try await runBlocking { [host, generation] in
                let before: UInt32? = isKnown ? generation : PodNetworkHost.rulesGeneration()
                let present: Ruleset? = isKnown ? old?.ruleset : host.installedRules()
                let script: String = rules.ruleset.script(replacing: present) + update.script
                try host.install(script)
                return script.isEmpty ? before : before.map { $0 &+ 1 }
            }
        } catch {
            // The kernel may not have what was assumed.
            installed = nil
            let all: String = maps.takeUpdate(on: inputs.node, isEmptied: true).script
            try await runBlocking { [host] in
                try host.install(rules.ruleset.script(replacing: nil) + all)
            }
        }
        await runBlocking { [host] in
            host.resetFlows(
                from: update.udpFlows.old.union(old?.udpFlows ?? []),
                to: update.udpFlows.new.union(rules.udpFlows))
        }
        let gone: Set<IPv4Address> = leaving.union(
            old?.endpoints.subtracting(rules.endpoints) ?? [])
        (installed, leaving, isSuspect) = ((inputs, rules), [], false)
        retire(gone.filter { !leads(to: $0) })
    }

    private func retire(_ endpoints: Set<IPv4Address>) {
        let now: MonotonicInstant = clockwork.monotonic()
        if nextSweep ?? now <= now {
            retired = retired.filter { now < $0.value.adding(milliseconds: 60_000) }
            nextSweep = now.adding(milliseconds: 60_000)
        }
        for endpoint in endpoints { retired[endpoint] = now }
    }
}

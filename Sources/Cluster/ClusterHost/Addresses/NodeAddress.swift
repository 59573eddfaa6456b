internal import HostNetwork
internal import HostSystem
internal import Logging
internal import NIOCore
internal import ServiceModel
internal import Synchronization

/// Follows the address of this machine, which may come late or change, and notices when the machine
/// lacks one that a flag or the cluster has fixed.
final class NodeAddress: Sendable {
    struct Fixed: Sendable {
        var address: IPv4Address
        var source: StaleAddress
        /// It may be another machine's that forwards here: it is stale only if it was ever ours.
        var mayBeTranslated: Bool = false
    }

    private struct State {
        var current: IPv4Address
        var problems: [String] = []
        /// The fixed addresses that the machine has had.
        var seen: Set<IPv4Address> = []
    }

    private static let interval: Duration = .seconds(2)

    private let fixed: @Sendable () -> [Fixed]
    private let choose: @Sendable (_ previous: IPv4Address?) -> IPv4Address
    private let log: Logger
    private let state: Mutex<State>

    /// - Parameter choose: the address that the node should have now. It may block.
    init(
        fixed: @escaping @Sendable () -> [Fixed],
        choose: @escaping @Sendable (_ previous: IPv4Address?) -> IPv4Address, log: Logger
    ) {
        self.fixed = fixed
        self.choose = choose
        self.log = log
        state = Mutex(State(current: choose(nil)))
        check()
    }

    /// 127.0.0.1 while the machine has none.
    var current: IPv4Address { state.withLock { $0.current } }

    /// Each ends with its remedy.
    var problems: [String] { state.withLock { $0.problems } }

    /// The address of the default route's interface. It blocks.
    static func ofMachine(keeping previous: IPv4Address?) -> IPv4Address {
        guard Spawn.find("ip") == nil else {
            return PodNetworkHost.nodeAddress(keeping: previous) ?? .localhost
        }
        // Loopback mode does not need iproute2.
        return allOfMachine.filter { !$0.isLoopback }.min() ?? .localhost
    }

    private static var allOfMachine: Set<IPv4Address> {
        // Where the devices cannot be listed, the slower rounds of `run` remain.
        let devices: [NIONetworkDevice] = (try? System.enumerateDevices()) ?? []
        return Set(devices.compactMap { IPv4Address($0.address?.ipAddress ?? "") })
    }

    /// Runs until the task is cancelled.
    func run() async {
        var known: Set<IPv4Address> = []
        var quietRounds: Int = 0
        while await Ticks.next(every: Self.interval) {
            let present: Set<IPv4Address> = Self.allOfMachine
            quietRounds = present == known ? quietRounds + 1 : 0
            known = present
            // Choosing starts programs. It is repeated because a route comes after its address.
            if quietRounds < 3 || quietRounds % 30 == 0 { await follow() }
            check()
        }
    }

    private func follow() async {
        let previous: IPv4Address = current
        // The closure does not throw.
        let next: IPv4Address = await runBlocking { self.choose(previous) }
        guard next != previous else { return }
        state.withLock { $0.current = next }
        log.info("the node's address changed", metadata: ["from": "\(previous)", "to": "\(next)"])
    }

    private func check() {
        var seen: Set<IPv4Address> = state.withLock { $0.seen }
        var problems: [String] = []
        for entry in fixed() {
            if !StaleAddress.isMissing(entry.address) {
                seen.insert(entry.address)
            } else if !entry.mayBeTranslated || seen.contains(entry.address) {
                problems.append(entry.source.message(entry.address))
            }
        }
        let known: [String] = state.withLock { state in
            defer { (state.seen, state.problems) = (seen, problems) }
            return state.problems
        }
        for problem in problems where !known.contains(problem) { log.warning("\(problem)") }
    }
}

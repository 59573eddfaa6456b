internal import Primitives
import ResourceModel

/// Amounts of resources by name: processors in thousandths, all else in units.
struct Amounts {
    /// The scheduler reads these for each node and pod, so they need no look-up.
    private(set) var cpu: Int64 = 0
    private(set) var memory: Int64 = 0
    private(set) var pods: Int64 = 0
    private(set) var others: [String: Int64] = [:]

    init() {}

    init(_ list: ResourceAmounts) {
        for name in list.amounts.keys {
            let amount: Int64 = list.units(of: name)
            switch name {
            case "cpu": cpu = amount
            case "memory": memory = amount
            case "pods": pods = amount
            default: others[name] = amount
            }
        }
    }

    static func + (left: Amounts, right: Amounts) -> Amounts {
        left.merging(right) { $0.saturatingAdding($1) }
    }

    private func merging(_ other: Amounts, _ combine: (Int64, Int64) -> Int64) -> Amounts {
        var result: Amounts = self
        result.cpu = combine(cpu, other.cpu)
        result.memory = combine(memory, other.memory)
        result.pods = combine(pods, other.pods)
        if !other.others.isEmpty { result.others.merge(other.others, uniquingKeysWith: combine) }
        return result
    }
}

extension Pod {
    var requests: Amounts { Amounts(effectiveRequests) }

    /// The ports of its node that it needs.
    var hostPorts: Set<HostPortClaim> {
        Set(
            spec.longRunningContainers.flatMap(\.ports).filter { $0.hostPort > 0 }.map { port in
                HostPortClaim(
                    port: "\(port.transport)/\(port.hostPort)",
                    address: port.hostIP == "0.0.0.0" || port.hostIP == "" ? nil : port.hostIP)
            })
    }
}

struct HostPortClaim: Hashable, Sendable {
    /// As in `TCP/80`.
    let port: String
    /// Nil for all addresses.
    let address: String?

    func conflicts(with other: HostPortClaim) -> Bool {
        port == other.port && (address == nil || other.address == nil || address == other.address)
    }
}

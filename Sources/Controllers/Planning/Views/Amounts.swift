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

    /// Reads a list such as `status.allocatable`. What is no quantity counts as nothing: admission
    /// lets none through.
    init(_ list: JSON?) {
        for member in list.objectValue?.members ?? [] {
            // See above.
            guard let quantity = try? Quantity(member.value) else { continue }
            switch member.name {
            case "cpu": cpu = quantity.thousandthsRoundedUp
            case "memory": memory = quantity.roundedUp
            case "pods": pods = quantity.roundedUp
            default: others[member.name] = quantity.roundedUp
            }
        }
    }

    static func + (left: Amounts, right: Amounts) -> Amounts {
        left.merging(right) { $0.saturatingAdding($1) }
    }

    /// The larger amount of each resource.
    static func larger(_ left: Amounts, _ right: Amounts) -> Amounts {
        left.merging(right) { max($0, $1) }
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
    /// What it asks for: the containers together, or the init container that needs most, as they
    /// run one after the other. Init containers that keep running count among the containers.
    var requests: Amounts {
        // After a resize that its node has turned down for good, what it has stays what it takes.
        let isInfeasible: Bool = (json["status"]["conditions"].arrayValue ?? []).contains {
            $0["reason"] == "Infeasible"
        }
        let request = { (container: JSON) -> Amounts in
            guard isInfeasible else { return Amounts(container["resources"]["requests"]) }
            let status: JSON? = ["containerStatuses", "initContainerStatuses"]
                .flatMap { json["status"][$0].arrayValue ?? [] }.first { $0["name"] == container["name"] }
            return Amounts((status["resources"] ?? container["resources"])["requests"])
        }
        var running = Amounts()
        var most = Amounts()
        for container in initContainers {
            if container["restartPolicy"] == "Always" {
                running = running + request(container)
                most = Amounts.larger(most, running)
            } else {
                most = Amounts.larger(most, running + request(container))
            }
        }
        for container in containers { running = running + request(container) }
        return Amounts.larger(most, running) + Amounts(json["spec"]["overhead"])
    }

    /// The ports of its node that it needs.
    var hostPorts: Set<HostPortClaim> {
        Set(
            (containers + initContainers.filter { $0["restartPolicy"] == "Always" }).flatMap { $0["ports"].arrayValue ?? [] }.compactMap { port in
                guard let number = port["hostPort"].integerValue, number > 0 else { return nil }
                let address: String? = port["hostIP"].stringValue
                return HostPortClaim(
                    port: "\(port["protocol"].stringValue ?? "TCP")/\(number)",
                    address: address == "0.0.0.0" || address == "" ? nil : address)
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

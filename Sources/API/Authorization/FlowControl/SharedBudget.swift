/// Shares something of which the server has a fixed amount: bytes of memory, watches, connections.
///
/// A client may hold no more than it leaves free, so one takes at most half, two a third each, and
/// a newcomer finds room. Users leave a quarter of the whole to nodes and administrators, and nodes
/// an eighth to administrators.
package struct SharedBudget: Sendable {
    package enum Client: Hashable, Sendable {
        case administrator
        /// The controllers or the node agent of this server.
        case component(String)
        case node(String)
        case user(String)

        /// Whether it may take all that is free, and never waits in a queue.
        package var isExempt: Bool {
            if case .component = self { true } else { self == .administrator }
        }
    }

    package private(set) var used: Int = 0
    private let capacity: Int
    private var held: [Client: Int] = [:]

    package init(capacity: Int) { self.capacity = capacity }

    /// - Returns: false, and takes nothing, if the client may not have so much more.
    package mutating func take(_ amount: Int, for client: Client) -> Bool {
        let kept: Int =
            switch client {
            case .administrator, .component: 0
            case .node: capacity / 8 + held[client, default: 0] + amount
            case .user: capacity / 4 + held[client, default: 0] + amount
            }
        guard capacity - used - amount >= kept else { return false }
        used += amount
        if !client.isExempt { held[client, default: 0] += amount }
        return true
    }

    package mutating func release(_ amount: Int, of client: Client) {
        used -= amount
        guard !client.isExempt else { return }
        let rest: Int = held[client, default: 0] - amount
        held[client] = rest > 0 ? rest : nil
    }
}

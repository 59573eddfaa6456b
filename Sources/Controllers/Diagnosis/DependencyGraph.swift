/// Which object needs which: an Ingress its Service, a Service its workload, a workload its Secret.
package struct DependencyGraph: Sendable {
    private var needs: [ObjectID: Set<ObjectID>] = [:]
    private var users: [ObjectID: Set<ObjectID>] = [:]

    mutating func link(_ user: ObjectID, needs needed: ObjectID) {
        guard user != needed else { return }
        needs[user, default: []].insert(needed)
        users[needed, default: []].insert(user)
    }

    package func needs(of object: ObjectID) -> [ObjectID] { needs[object]?.sorted() ?? [] }

    /// The objects and all that they need, the nearest first.
    func closure(of objects: [ObjectID]) -> [ObjectID] {
        Self.search(from: objects, along: needs).order
    }

    /// All that need an object, the nearest first, and the chain from the outermost of them.
    func impact(of object: ObjectID) -> (affected: [ObjectID], path: [ObjectID]) {
        let (order, parents) = Self.search(from: [object], along: users)
        var path: [ObjectID] = [order.first { $0.kind == "Ingress" } ?? order.last ?? object]
        while let next = parents[path[path.count - 1]] { path.append(next) }
        return (Array(order.dropFirst()), path)
    }

    private static func search(from starts: [ObjectID], along edges: [ObjectID: Set<ObjectID>]) -> (
        order: [ObjectID], parents: [ObjectID: ObjectID]
    ) {
        var order: [ObjectID] = starts
        var seen = Set(starts)
        var parents: [ObjectID: ObjectID] = [:]
        var index: Int = 0
        while index < order.count {
            for next in edges[order[index]]?.sorted() ?? [] where seen.insert(next).inserted {
                parents[next] = order[index]
                order.append(next)
            }
            index += 1
        }
        return (order, parents)
    }
}

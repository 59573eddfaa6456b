/// Estimates the seats of a request. A list is judged by the last list of the same collection.
package struct RequestCosts: Sendable {
    package static let seatsMax: Int = 10

    private struct Collection: Hashable, Sendable {
        let group: String
        let resource: String
        let namespace: String

        init(_ request: AccessAttributes) {
            (group, resource, namespace) = (request.group, request.resource, request.namespace)
        }
    }

    private static let objectsPerSeat: Int = 100
    private static let bytesPerSeat: Int = 100_000
    private static let unknownSeats: Int = 4
    /// Beyond so many collections, all are forgotten.
    private static let collectionsMax: Int = 10_000

    private var lists: [Collection: Int] = [:]

    package init() {}

    package func seats(of request: AccessAttributes, bodyBytes: Int) -> Int {
        switch request.verb {
        case "list" where request.name.isEmpty, "deletecollection":
            lists[Collection(request)] ?? Self.unknownSeats
        default: Self.seats(objects: 0, bytes: bodyBytes)
        }
    }

    /// - Parameter isComplete: false for a page or a selection, which says only that the collection
    ///   is no smaller.
    package mutating func listed(
        _ request: AccessAttributes, objects: Int, bytes: Int, isComplete: Bool
    ) {
        if lists.count >= Self.collectionsMax { lists = [:] }
        let floor: Int = isComplete ? 1 : seats(of: request, bodyBytes: 0)
        guard request.name.isEmpty else { return }
        lists[Collection(request)] = max(floor, Self.seats(objects: objects, bytes: bytes))
    }

    private static func seats(objects: Int, bytes: Int) -> Int {
        min(seatsMax, 1 + max(objects / objectsPerSeat, bytes / bytesPerSeat))
    }
}

internal import Primitives
internal import StoreModel

extension WatchDelivery {
    /// A merged response stays far below the size at which clients refuse a message or expect fragments.
    static let mergedBytesMax: Int = 64 << 10

    /// About how many bytes it takes on the wire.
    var estimatedBytes: Int {
        guard case .events(let events, _) = body else { return 64 }
        return events.reduce(64) { sum, event in
            let previous: Int = event.previous.map { $0.key.count + $0.value.count + 32 } ?? 0
            return sum + event.keyValue.key.count + event.keyValue.value.count + 40 + previous
        }
    }

    /// Joins the events that one stream's deliveries have for the same watch, since a client pays more for a response
    /// than for an event. No event passes a fragment or a response without events, such as a progress notification.
    static func merged(_ deliveries: [WatchDelivery]) -> [WatchDelivery] {
        guard deliveries.first?.revision != deliveries.last?.revision else { return deliveries }
        var merged: [WatchDelivery] = []
        // The last response of each watch that may still grow.
        var open: [Int64: (index: Int, bytes: Int)] = [:]
        for delivery in deliveries {
            guard case .events(let events, hasMoreFragments: false) = delivery.body,
                merged.last?.hasMoreFragments != true
            else {
                if !open.isEmpty { open = [:] }
                merged.append(delivery)
                continue
            }
            let bytes: Int = delivery.estimatedBytes
            if let last = open[delivery.watchID], last.bytes + bytes <= mergedBytesMax {
                merged[last.index].append(events, revision: delivery.revision)
                open[delivery.watchID] = (last.index, last.bytes + bytes)
            } else {
                open[delivery.watchID] = (merged.count, bytes)
                merged.append(delivery)
            }
        }
        return merged
    }

    private var hasMoreFragments: Bool {
        if case .events(_, hasMoreFragments: true) = body { true } else { false }
    }

    private mutating func append(_ more: [Event], revision: Revision) {
        guard case .events(var events, _) = body else { return }
        // With one reference left, the array grows in place.
        body = .progress
        events += more
        body = .events(events, hasMoreFragments: false)
        self.revision = revision
    }
}

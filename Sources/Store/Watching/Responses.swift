internal import Primitives
internal import StoreModel

/// The responses that carry a selection's events.
struct Responses {
    struct Response {
        let body: WatchDelivery.Body
        let header: Revision
        let encoded: Bytes
    }

    private(set) var all: [Response] = []
    /// About how many bytes they take on the wire.
    private(set) var bytes: Int = 0

    /// Cuts the events at `positions`, which are all that the selection gets up to `reached`.
    ///
    /// etcd's grpc-proxy and APISIX take a header as the revision that a watch has reached, so no
    /// header is ahead of an event that is still to come.
    init(
        _ positions: [Int], of source: inout EventRing, for selection: Selection,
        through reached: Revision, _ configuration: WatchConfiguration
    ) {
        let events: [Event] = positions.map {
            selection.wantsPrevious ? source[$0] : source[$0].withoutPrevious
        }
        bytes = events.reduce(0) { $0 + $1.deliveryBytes }
        for piece in Self.pieces(of: events, for: selection, configuration) {
            var encoded: Bytes = []
            if selection.wantsEncoding, let encode = configuration.encode {
                for position in positions[piece.events] {
                    let one: Bytes = source.encoding(
                        at: position, withPrevious: selection.wantsPrevious, encode)
                    if encoded.isEmpty { encoded = one } else { encoded += one }
                }
            }
            let part: [Event] =
                piece.events.count == events.count ? events : Array(events[piece.events])
            let isLast: Bool = piece.events.upperBound == events.count
            all.append(
                Response(
                    body: .events(part, hasMoreFragments: piece.hasMoreFragments),
                    header: isLast
                        ? reached : events[piece.events.upperBound - 1].keyValue.modRevision,
                    encoded: encoded))
        }
    }

    private static func pieces(
        of events: [Event], for selection: Selection, _ configuration: WatchConfiguration
    ) -> [DeliveryPiece] {
        if configuration.mutation.isActive(.splitsRevisionAcrossBatches), events.count > 1 {
            // The halves are cut without a look at where a revision ends.
            return [0..<events.count / 2, events.count / 2..<events.count].map {
                DeliveryPiece(events: $0, hasMoreFragments: false)
            }
        }
        return DeliveryPiece.cut(
            events, bytesMax: configuration.deliveryBytesMax,
            allowsFragments: selection.allowsFragments)
    }
}

package import Primitives
package import StoreModel

/// Bounds and times of a member's watches.
package struct WatchConfiguration: Sendable {
    /// Ticks of silence after which a watch that wants progress notifications gets one (etcd's
    /// `--watch-progress-notify-interval`: 10 minutes, at 100 ms a tick). At least 1.
    package var progressTicks: Int
    /// Bytes of events in one delivery. A revision that is larger comes alone, in fragments of
    /// that size where the watch allows them (etcd: the largest request, 1.5 MiB). At least 1.
    package var deliveryBytesMax: Int
    /// Bytes of events read from history for lagging watches at once; a larger revision is read
    /// all the same.
    package var catchUpBytesMax: Int
    /// Watches looked at in one call of `pull`; at least 1.
    package var catchUpWatchesMax: Int
    /// Bytes of events that the ring keeps for watches that are behind. Their encodings come on top.
    package var ringBytesMax: Int = 4 << 20
    /// One call of `pull` serves no further watch from a source once it has delivered so many bytes.
    package var turnBytesMax: Int = 4 << 20
    /// The watches that share an event get about so many responses in a tick together, and each at least one.
    /// A client pays far more for a response than for an event, so they gain by waiting for larger responses.
    package var crowdResponsesPerTick: Int = 1_024
    /// Fewer watches of an event than this never wait.
    package var crowdMin: Int = 32
    /// Encodes an event for the watches that want it so.
    package var encode: (@Sendable (Event) -> Bytes)?
    /// Watches on all streams together; more are refused.
    package var watchesMax: Int
    /// A deliberate bug; only simulator builds honour it.
    package var mutation: Mutation?

    /// etcd's defaults.
    package init(mutation: Mutation? = nil) {
        progressTicks = 6_000
        deliveryBytesMax = 1_572_864
        catchUpBytesMax = 4 << 20
        catchUpWatchesMax = 1_024
        watchesMax = 1_000_000
        self.mutation = mutation
    }
}

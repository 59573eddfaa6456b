/// Bounds the bytes in the windows of all watch caches together. The largest give way first, so that a
/// busy resource leaves the others their history. Belongs to the event loop.
final class WindowBudget {
    static let bytesMax: Int = 32 << 20

    var bytes: Int = 0
    var caches: () -> [ResourceCache] = { [] }

    /// Frees a quarter at once, so that many events pay for the search.
    func enforce() {
        guard bytes > Self.bytesMax else { return }
        let all: [ResourceCache] = caches()
        var (room, sharers): (Int, Int) = (Self.bytesMax * 3 / 4, all.count)
        for size in all.map(\.eventBytes).sorted().dropLast() where size <= room / sharers {
            (room, sharers) = (room - size, sharers - 1)
        }
        for cache in all { cache.trim(toBytes: room / sharers) }
    }
}

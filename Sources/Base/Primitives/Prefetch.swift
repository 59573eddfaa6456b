internal import CPrefetch

/// Asks the processor for `count` bytes at an address that will be read soon, and does not wait
/// for them: fetches from memory then overlap. Reads nothing and never faults.
public func prefetch(address: UInt, count: Int) {
    let lineBytes: UInt = 64
    let end = address &+ UInt(bitPattern: count)
    var line = address & ~(lineBytes - 1)
    while line < end {
        keelson_prefetch(line)
        line += lineBytes
    }
}

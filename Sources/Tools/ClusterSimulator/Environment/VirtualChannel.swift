internal import NIOCore
internal import Primitives

/// One end of a byte stream: between store members, with their real TLS on top, or within a machine.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
final class VirtualChannel: Channel, ChannelCore, @unchecked Sendable {
    /// The members' `TCP_USER_TIMEOUT`.
    private static let unacknowledgedNanoseconds: Int64 = 10_000_000_000

    let allocator = ByteBufferAllocator()
    let localAddress: SocketAddress? = nil
    let remoteAddress: SocketAddress? = nil
    let parent: (any Channel)? = nil
    let isWritable: Bool = true
    private(set) var isActive: Bool = true
    private(set) lazy var pipeline = ChannelPipeline(channel: self)
    private let loop: SeededEventLoop
    private let closed: EventLoopPromise<Void>
    private var peer: VirtualChannel?
    private var isReading: Bool = false
    private var unflushed: ByteBuffer?
    /// In order. Nil is the end of the stream.
    private var unacknowledged: [ByteBuffer?] = []
    private var incoming: [ByteBuffer?] = []

    var eventLoop: any EventLoop { loop }
    var closeFuture: EventLoopFuture<Void> { closed.futureResult }
    var syncOptions: (any NIOSynchronousChannelOptions)? { Options(channel: self) }
    // swift-format-ignore
    var _channelCore: any ChannelCore { self }

    /// Neither reads before `startReading` or the option `autoRead`.
    static func pair(_ one: SeededEventLoop, _ other: SeededEventLoop) -> (
        VirtualChannel, VirtualChannel
    ) {
        let ends: (VirtualChannel, VirtualChannel) = (VirtualChannel(one), VirtualChannel(other))
        (ends.0.peer, ends.1.peer) = (ends.1, ends.0)
        return ends
    }

    private init(_ loop: SeededEventLoop) {
        (self.loop, closed) = (loop, loop.makePromise())
        loop.process.whenEnded { self.transmit(nil) }
    }

    func startReading() {
        isReading = true
        loop.run(after: 0, deliver)
    }

    func write0(_ data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard isActive else { return promise?.fail(ChannelError.ioOnClosedChannel) ?? () }
        unflushed.setOrWriteImmutableBuffer(unwrapData(data, as: ByteBuffer.self))
        promise?.succeed()
    }

    func flush0() { if let bytes = unflushed.take() { transmit(bytes) } }

    func close0(error: any Error, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        guard isActive else { return promise?.fail(ChannelError.alreadyClosed) ?? () }
        isActive = false
        transmit(nil)
        promise?.succeed()
        pipeline.fireChannelInactive()
        loop.execute {
            self.removeHandlers(pipeline: self.pipeline)
            self.closed.succeed()
        }
    }

    private func transmit(_ bytes: ByteBuffer?) {
        unacknowledged.append(bytes)
        if unacknowledged.count == 1 { retransmit(since: Scheduler.shared.now) }
    }

    private func retransmit(since start: Int64) {
        guard let peer, let here = loop.process.machine, let there = peer.loop.process.machine
        else { return }
        guard here.reaches(there) else {
            let isOver: Bool = Scheduler.shared.now - start >= Self.unacknowledgedNanoseconds
            return loop.run(after: 500_000_000) {
                isOver ? self.reset() : self.retransmit(since: start)
            }
        }
        guard peer.isActive, peer.loop.process.state != .dead else {
            return loop.run(after: 5_000_000, reset)
        }
        peer.incoming += exchange(&unacknowledged, with: [])
        peer.loop.run(after: here === there ? 0 : Network.latency.nanoseconds, peer.deliver)
    }

    private func reset() { close0(error: ChannelError.eof, mode: .all, promise: nil) }

    private func deliver() {
        guard isReading, !incoming.isEmpty else { return }
        let arrived: [ByteBuffer?] = exchange(&incoming, with: [])
        for case let bytes? in arrived where isActive {
            pipeline.syncOperations.fireChannelRead(NIOAny(bytes))
        }
        pipeline.fireChannelReadComplete()
        if arrived.contains(where: { $0 == nil }) { reset() }
    }

    private struct Options: NIOSynchronousChannelOptions {
        let channel: VirtualChannel

        func setOption<Option: ChannelOption>(_ option: Option, value: Option.Value) throws {
            guard option is ChannelOptions.Types.AutoReadOption, value as? Bool == true else {
                throw ChannelError.operationUnsupported
            }
            channel.startReading()
        }

        func getOption<Option: ChannelOption>(_ option: Option) throws -> Option.Value {
            guard Option.self == ChannelOptions.Types.AutoReadOption.self,
                let value = channel.isReading as? Option.Value
            else { throw ChannelError.operationUnsupported }
            return value
        }
    }

    func setOption<Option: ChannelOption>(_ option: Option, value: Option.Value) -> EventLoopFuture<
        Void
    > {
        loop.submit { try Options(channel: self).setOption(option, value: value) }
    }

    func getOption<Option: ChannelOption>(_ option: Option) -> EventLoopFuture<Option.Value> {
        loop.submit { try Options(channel: self).getOption(option) }
    }

    // It is connected from the start, and has no addresses.
    func localAddress0() throws -> SocketAddress { throw ChannelError.operationUnsupported }
    func remoteAddress0() throws -> SocketAddress { throw ChannelError.operationUnsupported }
    func register0(promise: EventLoopPromise<Void>?) { refuse(promise) }
    func bind0(to: SocketAddress, promise: EventLoopPromise<Void>?) { refuse(promise) }
    func connect0(to: SocketAddress, promise: EventLoopPromise<Void>?) { refuse(promise) }
    func triggerUserOutboundEvent0(_ event: Any, promise: EventLoopPromise<Void>?) {
        refuse(promise)
    }
    func read0() {}
    func channelRead0(_ data: NIOAny) {}
    func errorCaught0(error: any Error) {}

    private func refuse(_ promise: EventLoopPromise<Void>?) {
        promise?.fail(ChannelError.operationUnsupported)
    }
}

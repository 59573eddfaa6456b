internal import CCurl
internal import Dispatch
internal import Synchronization

/// Drives many exchanges with one libcurl multi handle, which lets them share connections. Its thread
/// runs while there are any.
///
/// SAFETY: the multi handle belongs to that thread, and others only wake it, under the lock that it
/// takes before it frees the handle. A stream keeps what libcurl is lent until its handle is removed.
final class HTTPMultiplexer: Sendable {
    private struct Order: Sendable {
        let request: HTTPRequest
        let connection: HTTPConnection
        let transfer: Transfer
    }

    @unsafe private struct Stream {
        let order: Order
        let exchange: Exchange
        let headers: UnsafeMutablePointer<curl_slist>?
        let began: ContinuousClock.Instant = .now

        func hasStalled(at now: ContinuousClock.Instant) -> Bool {
            guard let limit = unsafe order.request.stallTimeout else { return false }
            return unsafe now - (exchange.lastReceived ?? began) >= limit
        }
    }

    private struct State {
        var orders: [Order] = []
        var isRunning: Bool = false
        /// Whether a stream may have been stopped since the thread last looked.
        var wasWoken: Bool = false
        /// The address of the multi handle; zero without one.
        var multi: UInt = 0
    }

    /// A connection outlasts its last stream by more than the time between two heartbeats.
    private static let idleTime: Duration = .seconds(15)

    private let state: Mutex<State> = Mutex(State())

    func add(_ request: HTTPRequest, on connection: HTTPConnection) -> Transfer {
        let transfer: Transfer = Transfer { self.wake() }
        let wasRunning: Bool = state.withLock { state in
            state.orders.append(Order(request: request, connection: connection, transfer: transfer))
            return exchange(&state.isRunning, with: true)
        }
        if wasRunning { wake() } else { DispatchQueue(label: "keelson.http").async { self.run() } }
        return transfer
    }

    private func wake() {
        state.withLock { state in
            state.wasWoken = true
            if let multi = unsafe UnsafeMutableRawPointer(bitPattern: state.multi) {
                unsafe curl_multi_wakeup(multi)
            }
        }
    }

    private func run() {
        var isNeeded: Bool = true
        while isNeeded {
            guard let multi = unsafe curl_multi_init() else { fatalError("no memory for libcurl") }
            let address: UInt = UInt(bitPattern: multi)
            state.withLock { $0.multi = address }
            unsafe drive(multi)
            isNeeded = state.withLock { state in
                (state.multi, state.isRunning) = (0, !state.orders.isEmpty)
                return state.isRunning
            }
            unsafe curl_multi_cleanup(multi)
        }
    }

    /// Returns when its connections are to be closed.
    private func drive(_ multi: UnsafeMutableRawPointer) {
        var streams: [UInt: Stream] = unsafe [:]
        var lastUse: ContinuousClock.Instant = .now
        var nextStallCheck: ContinuousClock.Instant = lastUse
        func end(_ key: UInt, _ failure: HTTPFailure?) {
            guard let stream = unsafe streams.removeValue(forKey: key) else { return }
            unsafe curl_multi_remove_handle(multi, stream.order.connection.easy)
            unsafe curl_slist_free_all(stream.headers)
            unsafe withExtendedLifetime(stream) { unsafe stream.order.transfer.end(failure) }
        }
        while true {
            let (orders, wasWoken): ([Order], Bool) = state.withLock {
                (exchange(&$0.orders, with: []), exchange(&$0.wasWoken, with: false))
            }
            for order in orders {
                unsafe streams[UInt(bitPattern: order.connection.easy)] = Self.begin(
                    order, on: multi)
            }
            if unsafe !streams.isEmpty { lastUse = .now }
            var running: CInt = 0
            unsafe curl_multi_perform(multi, &running)
            var (code, key): (CURLcode, UInt) = (CURLE_OK, 0)
            var timedOut: [UInt] = []
            while unsafe keelson_curl_take_ended(multi, &code, &key) == 1 {
                guard let stream = unsafe streams[key] else { continue }
                if unsafe code == CURLE_OK || stream.exchange.isRefused {
                    end(key, code == CURLE_OK ? nil : .stopped)
                } else if code == CURLE_OPERATION_TIMEDOUT {
                    timedOut.append(key)
                } else {
                    end(key, unsafe stream.order.connection.failure(code, stream.order.request))
                }
            }
            if lastUse >= nextStallCheck {
                nextStallCheck = lastUse + .milliseconds(250)
                timedOut += unsafe streams.compactMap {
                    unsafe $1.hasStalled(at: lastUse) ? $0 : nil
                }
            }
            for key in timedOut {
                guard let request = unsafe streams[key]?.order.request else { continue }
                end(key, .timedOut)
                guard unsafe Self.isSilent(request, among: streams) else { continue }
                // libcurl would put new streams on a connection that has gone silent.
                let silent: String = HTTPFailure.place(of: request.address)
                for other in unsafe Array(streams.keys) {
                    let address: String = unsafe streams[other]?.order.request.address ?? ""
                    // Another server must not be taken for failed.
                    end(other, HTTPFailure.place(of: address) == silent ? .timedOut : .stopped)
                }
                return
            }
            for key in unsafe wasWoken ? Array(streams.keys) : []
            where unsafe streams[key]?.order.transfer.isStopped == true {
                end(key, .stopped)
            }
            if unsafe streams.isEmpty, lastUse.duration(to: .now) >= Self.idleTime { return }
            unsafe curl_multi_poll(multi, nil, 0, 1_000, nil)
        }
    }

    /// Whether its server has sent no other stream anything in the second half of the time that the request has waited.
    private static func isSilent(_ request: HTTPRequest, among streams: [UInt: Stream]) -> Bool {
        let since: ContinuousClock.Instant = .now - (request.stallTimeout ?? .zero) / 2
        let server: String = HTTPFailure.place(of: request.address)
        return unsafe !streams.values.contains { stream in
            unsafe HTTPFailure.place(of: stream.order.request.address) == server
                && stream.exchange.lastReceived ?? since > since
        }
    }

    private static func begin(_ order: Order, on multi: UnsafeMutableRawPointer) -> Stream? {
        let exchange: Exchange = Exchange(
            followsRedirects: false, onHead: { _ = order.transfer.offer(.head($0)) },
            onPiece: { order.transfer.offer(.piece($0)) })
        do throws(HTTPFailure) {
            let stream: Stream = unsafe Stream(
                order: order, exchange: exchange,
                headers: try order.connection.prepare(order.request, exchange))
            order.connection.set(CURLOPT_PIPEWAIT, 1)
            // libcurl's check for a stall has a timer for each stream, and each timer polls all streams.
            order.connection.set(CURLOPT_LOW_SPEED_LIMIT, 0)
            order.connection.set(CURLOPT_LOW_SPEED_TIME, 0)
            order.connection.set(CURLOPT_BUFFERSIZE, 16 << 10)
            unsafe curl_multi_add_handle(multi, order.connection.easy)
            return unsafe stream
        } catch {
            order.transfer.end(error)
            return nil
        }
    }
}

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
    }

    private struct State {
        var orders: [Order] = []
        var isRunning: Bool = false
        /// Whether a stream may have been stopped since the thread last looked.
        var wasWoken: Bool = false
        /// The address of the multi handle; zero without one.
        var multi: UInt = 0
    }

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

    /// Returns a second after the last stream has ended, so that a watch finds the connection of its list.
    private func drive(_ multi: UnsafeMutableRawPointer) {
        var streams: [UInt: Stream] = unsafe [:]
        var lastUse: ContinuousClock.Instant = .now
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
            while unsafe keelson_curl_take_ended(multi, &code, &key) == 1 {
                guard let stream = unsafe streams[key] else { continue }
                if unsafe code == CURLE_OK || stream.exchange.isRefused {
                    end(key, code == CURLE_OK ? nil : .stopped)
                    continue
                }
                let failure: HTTPFailure = unsafe stream.order.connection.failure(
                    code, stream.order.request)
                end(key, failure)
                // libcurl would put new streams on a connection that has gone silent.
                if code == CURLE_OPERATION_TIMEDOUT {
                    let silent: String = unsafe HTTPFailure.place(of: stream.order.request.address)
                    for other in unsafe Array(streams.keys) {
                        let address: String = unsafe streams[other]?.order.request.address ?? ""
                        // Another server must not be taken for failed.
                        end(other, HTTPFailure.place(of: address) == silent ? failure : .stopped)
                    }
                    return
                }
            }
            for key in unsafe wasWoken ? Array(streams.keys) : []
            where unsafe streams[key]?.order.transfer.isStopped == true {
                end(key, .stopped)
            }
            if unsafe streams.isEmpty, lastUse.duration(to: .now) >= .seconds(1) { return }
            unsafe curl_multi_poll(multi, nil, 0, 1_000, nil)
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
            order.connection.set(CURLOPT_BUFFERSIZE, 16 << 10)
            unsafe curl_multi_add_handle(multi, order.connection.easy)
            return unsafe stream
        } catch {
            order.transfer.end(error)
            return nil
        }
    }
}

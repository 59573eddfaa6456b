internal import HTTPClient
internal import PodModel
internal import Wire

// HTTP and gRPC probes, with the kubelet's rules and messages.
extension ProbeRunner {
    private static let redirectsMax: Int = 10

    /// Follows redirects on the same host; one to another host counts as success.
    func ask(_ probe: HTTPProbe) async -> ProbeAnswer {
        // A pool of its own: every probe has a new connection. Certificates are not verified.
        let pool: HTTPConnectionPool = HTTPConnectionPool(HTTPIdentity(trustsAnyone: true))
        var url: String = probe.url
        for _ in 0..<Self.redirectsMax {
            var request: HTTPRequest = HTTPRequest(
                "GET", url, headers: probe.allHeaders.map { HTTPHeader($0.name, $0.value) },
                connectTimeout: .seconds(3_600))
            request.proxy = ""
            let response: HTTPAnswer
            do throws(HTTPFailure) {
                response = try await pool.send(request)
            } catch {
                var reason: String = error.description
                if case .refused(let place) = error {
                    reason = "dial tcp \(place): connect: connection refused"
                }
                return ProbeAnswer(isGood: false, message: "Get \"\(url)\": \(reason)")
            }
            defer { response.close() }
            if [301, 302, 303, 307, 308].contains(response.status),
                let next = response.header("location").flatMap({ probe.redirect(from: url, to: $0) }
                )
            {
                url = next
                continue
            }
            // A server that is cut off while it writes logs an error for every probe.
            _ = try? await response.body(bytesMax: Self.messageBytesMax)
            if (200..<400).contains(response.status) {
                return ProbeAnswer(isGood: true, message: "")
            }
            return ProbeAnswer(
                isGood: false, message: "HTTP probe failed with statuscode: \(response.status)",
                isExcused: true)
        }
        return ProbeAnswer(
            isGood: false, message: "Get \"\(url)\": stopped after \(Self.redirectsMax) redirects")
    }

    /// Calls `grpc.health.v1.Health/Check`.
    func askHealth(host: String, port: Int, service: String) async throws -> ProbeAnswer {
        let channel: GRPCChannel = GRPCChannel(.tcp(host: host, port: port))
        defer { channel.close() }
        var response: ProtobufReader
        do throws(GRPCStatus) {
            response = try await channel.call("/grpc.health.v1.Health/Check", timeout: nil) {
                $0.write(1, service)
            }
        } catch {
            let reason: String =
                switch error.code {
                case .unavailable: "failed to connect service \"\(host):\(port)\""
                case .unimplemented:
                    "this server does not implement the grpc health protocol (grpc.health.v1.Health)"
                default: "health rpc probe failed"
                }
            return ProbeAnswer(isGood: false, message: "error: \(reason): \(error.message)")
        }
        let status: UInt64 = try response.nextField() == 1 ? response.uint64() : 0
        let name: String = [2: "NOT_SERVING", 3: "SERVICE_UNKNOWN"][status] ?? "UNKNOWN"
        return ProbeAnswer(
            isGood: status == 1,
            message: status == 1 ? "" : "service unhealthy (responded with \"\(name)\")")
    }
}

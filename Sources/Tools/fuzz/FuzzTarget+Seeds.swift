internal import Primitives
internal import Wire

extension FuzzTarget {
    /// Valid inputs, from which the fuzzer starts.
    var seeds: [Bytes] {
        switch self {
        case .yaml:
            [
                "a: &x {b: [1, 0x1F, -1.5e3, yes, ~], 'c': \"\\u00e4\\n\"}\nd: {<<: *x}\n---\n- *y\n"
                    .replacing(
                        "*y",
                        with: "|+\n  text\n- >-\n  folded\n- !!binary YQ==\n- ? k\n  : 2001-01-01"),
                "{\"a\": [1e9, null, \"\\ud83d\\ude00\"]} {\"b\": {}}",
            ].map { Bytes($0.utf8) }
        case .protobuf:
            ["Pod", "Deployment", "Service", "Secret"].map(Self.object) + [Self.transaction]
        case .http1:
            [
                "POST /a%20b/./c?d HTTP/1.1\r\nHost: h:80\r\nConnection: keep-alive\r\nContent-Length: 2\r\n\r\nxy",
                "PUT http://[::1]/ HTTP/1.1\r\nHost: h\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n"
                    + "2;a=b\r\nxy\r\n0\r\nT: 1\r\n\r\nOPTIONS * HTTP/1.0\r\nConnection: upgrade\r\nUpgrade: a\r\n\r\n",
                "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nx",
            ].map { Bytes($0.utf8) }
        case .dns:
            [
                Self.query("web.default.svc.cluster.local", type: 1),
                Self.query("_http._tcp.web.default.svc.cluster.local", type: 33),
                Self.query("1.0.96.127.in-addr.arpa", type: 12),
                Self.query("example.com", type: 28),
            ]
        }
    }

    private static func object(_ kind: String) -> Bytes {
        var writer: ProtobufWriter = ProtobufWriter()
        writer.message(1, estimate: 64) { type in
            type.write(1, "v1")
            type.write(2, kind)
        }
        writer.message(2, estimate: 64) { object in
            object.message(1, estimate: 64) { metadata in
                metadata.write(1, "web")
                metadata.message(8, estimate: 64) { time in time.write(1, 1 as UInt64) }
                metadata.message(11, estimate: 64) { label in label.write(1, "app") }
            }
            object.message(2, estimate: 64) { _ in }
        }
        return Bytes("k8s\0".utf8) + writer.takeBytes()
    }

    private static var transaction: Bytes {
        var writer: ProtobufWriter = ProtobufWriter()
        writer.message(1, estimate: 64) { compare in compare.write(3, "key") }
        writer.message(2, estimate: 64) { operation in
            operation.message(2, estimate: 64) { put in put.write(1, "key") }
        }
        return writer.takeBytes()
    }

    /// With an answer whose name is compressed, and an OPT record.
    private static func query(_ name: String, type: UInt8) -> Bytes {
        let labels: Bytes = name.utf8.split(separator: 0x2E).flatMap { [UInt8($0.count)] + $0 }
        let header: Bytes = [0, 1, 1, 0, 0, 1, 0, type == 28 ? 1 : 0, 0, 0, 0, 1]
        let answer: Bytes = type == 28 ? [0xC0, 12, 0, 5, 0, 1, 0, 0, 0, 9, 0, 2, 0xC0, 12] : []
        let options: Bytes = [0, 0, 41, 4, 208, 0, 0, 0, 0, 0, 0]
        return [header, labels, [0, 0, type, 0, 1], answer, options].flatMap { $0 }
    }
}

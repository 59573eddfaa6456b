package import Primitives
package import ServiceModel

/// What a DNS server with upstream servers does with a query.
package enum DNSResolution: Sendable {
    /// Nil: the message deserves no response.
    case response(Bytes?)
    case forward(ForwardedQuery)
}

/// A query for a name outside the cluster, asked directly or through an ExternalName Service.
package struct ForwardedQuery: Sendable {
    /// What to send upstream.
    package let query: Bytes
    /// The name that `query` asks for.
    package let name: DNSName
    /// The zone's part of the response: the question, and the CNAME records that led outside.
    fileprivate let partial: DNSMessage
    fileprivate let limitBytes: Int

    /// The response for the client.
    /// - Parameter upstream: nil if no upstream server responded.
    package func response(from upstream: Bytes?) -> Bytes {
        if let upstream, partial.answers.isEmpty { return upstream }
        var response: DNSMessage = partial
        response.flags.result = .serverFailure
        if let upstream, let message = try? DNSMessage(decoding: upstream) {
            response.flags.result = message.flags.result
            response.flags.isTruncated = message.flags.isTruncated
            // Other types may hold compressed names, which are valid only in their own message.
            let copied: Set<RecordType> = [.a, .aaaa, .cname, .ptr, .srv, .txt]
            response.answers += message.answers.filter { copied.contains($0.type) }
        }
        return response.encoded(limitBytes: limitBytes)
    }
}

extension Zone {
    /// ExternalName Services that may lead to one another.
    private static let aliasesMax: Int = 8

    /// Like `response(to:over:)`, but follows CNAME records and forwards names outside the zone,
    /// as stub resolvers expect of the server in their resolv.conf.
    package func resolve(_ query: Bytes, over carrier: DNSCarrier) -> DNSResolution {
        guard var bytes = response(to: query, over: carrier) else { return .response(nil) }
        bytes[3] |= 0x80  // RA
        guard var asked = try? DNSMessage(decoding: query), asked.questions.count == 1,
            var partial = try? DNSMessage(decoding: bytes),
            asked.questions[0].recordClass == DNSRecord.internet,
            ![.axfr, .ixfr].contains(asked.questions[0].type)
        else { return .response(bytes) }
        let limitBytes: Int = Self.limitBytes(of: asked, over: carrier)
        if partial.flags.result == .refused {
            return .forward(
                ForwardedQuery(
                    query: query, name: asked.questions[0].name, partial: partial,
                    limitBytes: limitBytes))
        }
        guard asked.questions[0].type != .cname, partial.answers.last?.type == .cname else {
            return .response(bytes)
        }
        for _ in 0..<Self.aliasesMax {
            guard let alias = partial.answers.last, alias.type == .cname,
                case .name(let target) = alias.data
            else { return .response(partial.encoded(limitBytes: limitBytes)) }
            asked.questions[0].name = target
            guard authority(for: target.lowercased) != nil else {
                return .forward(
                    ForwardedQuery(
                        query: asked.encoded(), name: target, partial: partial,
                        limitBytes: limitBytes)
                )
            }
            guard let next = response(to: asked.encoded(), over: .stream),
                let message = try? DNSMessage(decoding: next)
            else { break }
            partial.flags.result = message.flags.result
            partial.answers += message.answers
            if message.answers.last?.type != .cname {
                return .response(partial.encoded(limitBytes: limitBytes))
            }
        }
        partial.flags.result = .serverFailure
        partial.answers = []
        return .response(partial.encoded(limitBytes: limitBytes))
    }

    private static func limitBytes(of query: DNSMessage, over carrier: DNSCarrier) -> Int {
        guard carrier == .datagram else { return DNSMessage.streamBytesMax }
        let offered: UInt16 = query.additionals.first { $0.type == .opt }?.recordClass ?? 0
        return min(max(DNSMessage.plainBytesMax, Int(offered)), DNSMessage.datagramBytesMax)
    }
}

package enum ResolvConf {
    /// The addresses on the `nameserver` lines, without the cluster's own DNS server.
    package static func nameservers(in text: String, except own: IPv4Address) -> [String] {
        text.split(whereSeparator: \.isNewline).compactMap { line -> String? in
            let words: [Substring] = line.prefix { $0 != "#" && $0 != ";" }
                .split(whereSeparator: \.isWhitespace)
            guard words.count >= 2, words[0] == "nameserver", IPv4Address(words[1]) != own else {
                return nil
            }
            return String(words[1])
        }
    }
}

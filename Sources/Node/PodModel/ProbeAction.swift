internal import Objects
internal import Primitives
package import ResourceModel

/// What a probe, or a hook of a container's life, does.
package enum ProbeAction: Sendable, Equatable {
    /// Runs a command in the container; code 0 is good.
    case exec([String])
    /// Asks by HTTP; an answer of 200 to 399 is good.
    case http(HTTPProbe)
    /// Connects; being let in is good.
    case tcp(host: String, port: Int)
    /// Calls the gRPC health service; SERVING is good.
    case grpc(host: String, port: Int, service: String)
    /// Waits so long; always good.
    case pause(seconds: Int64)

    /// The action of a probe or hook of a container.
    /// - Throws: what it asks for and is not offered, or a port that the container does not name.
    package init(
        _ handler: JSON, of container: JSON, podAddress: String
    ) throws(ConfigurationFailure) {
        if let exec = handler["exec"] {
            let command = exec["command"].arrayValue ?? []
            self = .exec(command.compactMap(\.stringValue))
        } else if let http = handler["httpGet"] {
            self = .http(
                HTTPProbe(
                    host: Self.host(http, podAddress),
                    port: try Self.port(http["port"], of: container),
                    path: http["path"].stringValue ?? "/",
                    isSecure: http["scheme"].stringValue == "HTTPS",
                    headers: (http["httpHeaders"].arrayValue ?? []).map {
                        HTTPProbe.Header(
                            name: $0["name"].stringValue ?? "",
                            value: $0["value"].stringValue ?? "")
                    }))
        } else if let tcp = handler["tcpSocket"] {
            self = .tcp(
                host: Self.host(tcp, podAddress),
                port: try Self.port(tcp["port"], of: container))
        } else if let grpc = handler["grpc"] {
            self = .grpc(
                host: podAddress, port: try Self.port(grpc["port"], of: container),
                service: grpc["service"].stringValue ?? "")
        } else if let seconds = handler["sleep"]["seconds"].integerValue {
            self = .pause(seconds: Int64(Int32(clamping: seconds)))
        } else {
            throw ConfigurationFailure("missing probe handler")
        }
    }

    private static func host(_ handler: JSON, _ podAddress: String) -> String {
        handler["host"].stringValue.flatMap { $0.isEmpty ? nil : $0 } ?? podAddress
    }

    private static func port(
        _ port: JSON?, of container: JSON
    ) throws(ConfigurationFailure) -> Int {
        if let number = port.integerValue, (1...65535).contains(number) { return Int(number) }
        if let name = port.stringValue {
            if let number = Container(container).port(named: name) { return number }
            if let number = Int(name), (1...65535).contains(number) { return number }
            throw ConfigurationFailure("couldn't find port: \(GoText.quoted(name))")
        }
        throw ConfigurationFailure("invalid port number")
    }
}

/// A question by HTTP.
package struct HTTPProbe: Sendable, Equatable {
    /// A header of it.
    package struct Header: Sendable, Equatable {
        /// Its name.
        package var name: String
        /// Its value.
        package var value: String
    }

    /// An address or a name.
    package var host: String
    /// The port.
    package var port: Int
    /// The path with its query.
    package var path: String
    /// Whether it is asked by HTTPS.
    package var isSecure: Bool
    /// Beside those that every question has.
    package var headers: [Header]

    /// The whole address.
    package var url: String {
        let rooted = BytePath(path).isAbsolute ? path : "/" + path
        return "\(isSecure ? "https" : "http")://\(authority)\(rooted)"
    }

    /// `host:port`.
    package var authority: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }

    /// The headers as they are sent, apart from `Host`.
    package var allHeaders: [Header] {
        let given = Set(headers.map { $0.name.lowercased() })
        let standard = [("User-Agent", "kube-probe/1.37"), ("Accept", "*/*"), ("Connection", "close")]
        // A header's end within it would begin another one.
        return standard.filter { !given.contains($0.0.lowercased()) }
            .map { Header(name: $0.0, value: $0.1) }
            + headers.filter { !($0.name + $0.value).utf8.contains { $0 == 0x0D || $0 == 0x0A } }
    }

    /// Where a `Location` leads from a URL; nil if that is another host.
    package func redirect(from url: String, to location: String) -> String? {
        func split(_ url: String) -> (origin: Substring, authority: Substring)? {
            guard let scheme = ["http://", "https://"].first(where: url.lowercased().hasPrefix)
            else { return nil }
            let authority = url.dropFirst(scheme.count).prefix { !"/?#".contains($0) }
            return (url[..<authority.endIndex], authority)
        }
        guard let origin = split(url)?.origin else { return nil }
        let target = location.hasPrefix("//") ? origin.prefix { $0 != "/" } + location : location
        if let other = split(target)?.authority {
            let own = authority.dropLast(":\(port)".count)
            let isLocal = other == own || other.hasPrefix(own + ":") && !other.contains("@")
            return isLocal ? target : nil
        }
        if BytePath(location).isAbsolute { return origin + location }
        let path = url.prefix { $0 != "?" }
        if location.hasPrefix("?") { return path + location }
        return (BytePath(path).parent ?? "") + "/" + location
    }
}

internal import Primitives
internal import ResourceModel

/// How the API server reaches an operator's webhooks.
struct WebhookTarget: Sendable {
    /// What the certificate must be valid for.
    let host: String
    private let place: JSON

    init(_ text: String) throws {
        let parts: [String] = BytePath(text).segments
        if parts.count == 3, parts[0] == "https:", parts[1].isEmpty, !parts[2].isEmpty {
            (host, place) = (String(parts[2].prefix { $0 != ":" }), ["url": .string(text)])
        } else if parts.count == 2, !parts.contains("") {
            host = "\(parts[1]).\(parts[0]).svc"
            place = ["service": ["namespace": .string(parts[0]), "name": .string(parts[1])]]
        } else {
            throw WebhookListener.InvalidSetting(
                description:
                    "invalid --webhook-target \"\(text)\": use NAMESPACE/SERVICE or https://HOST:PORT"
            )
        }
    }

    /// The bytes of the host, if it is an IPv4 address.
    var address: [UInt8]? {
        let parts: [UInt8] = host.split(separator: ".").compactMap { UInt8($0) }
        return parts.count == 4 ? parts : nil
    }

    func clientConfig(path: String, authority: String) -> JSON {
        var config: JSON = place
        config["caBundle"] = .string(Base64.encode(authority.utf8))
        if let url = place["url"].stringValue {
            config["url"] = .string(url + path)
        } else {
            config["service"]["path"] = .string(path)
        }
        return config
    }
}

internal import Primitives
import ResourceModel

/// The forms of strings that `typeRules` can demand.
enum TextFormat: String, Sendable {
    case label
    case subdomain
    /// A subdomain that may begin with `*.`.
    case host
    case qualifiedName
    /// A qualified name with a prefix, as in `example.org/name`.
    case prefixedName
    /// A domain, a slash and any path.
    case domainPath
    case labelValue
    case pathSegment
    case configMapKey
    /// A number of any size, or a percentage.
    case share
    /// A port's number or name.
    case portOrName
    case ip
    case cidr
    case absolutePath
    case relativePath
    case nonEmpty
    case identifier
    case httpHeader
    case sysctl
    /// A CSI or DRA driver: a subdomain in either case, of at most 63 bytes.
    case driver
    case containerResource
    case quotaResource

    func problems(_ text: String) -> [String] {
        func demand(_ holds: Bool, _ problem: String) -> [String] { holds ? [] : [problem] }
        switch self {
        case .label: return NameRule.dns1123Label.problems(text)
        case .subdomain: return NameRule.dns1123Subdomain.problems(text)
        case .host:
            return Self.subdomain.problems(text.hasPrefix("*.") ? String(text.dropFirst(2)) : text)
        case .qualifiedName: return NameRule.qualifiedName.problems(text)
        case .prefixedName:
            return Self.qualifiedName.problems(text)
                + demand(
                    text.contains("/"), "must be a domain-prefixed key (such as \"acme.io/foo\")")
        case .domainPath:
            let parts: [Substring] = text.split(separator: "/", maxSplits: 1)
            guard parts.count == 2 else {
                return ["must be a domain-prefixed path (such as \"acme.io/foo\")"]
            }
            return Self.subdomain.problems(String(parts[0]))
                + demand(
                    parts[1].utf8.allSatisfy {
                        $0.isNameByte || "/~%!$&'()*+,;=:".utf8.contains($0)
                    },
                    "must be a valid URL path")
        case .labelValue: return NameRule.labelValue.problems(text)
        case .pathSegment: return NameRule.pathSegment.problems(text)
        case .configMapKey: return NameRule.configMapKey.problems(text)
        case .share: return NameRule.percent.problems(text)
        case .portOrName: return NameRule.portName.problems(text)
        case .ip: return demand(IPAddress.isV4(text) || IPAddress.isV6(text), IPAddress.problem)
        case .cidr:
            return demand(
                AddressRange(text) != nil,
                "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)")
        case .absolutePath: return demand(BytePath(text).isAbsolute, "must be an absolute path")
        case .relativePath:
            return demand(!BytePath(text).isAbsolute, "must be a relative path")
                + demand(!BytePath(text).hasDotDot, "must not contain '..'")
        case .nonEmpty: return demand(!text.isEmpty, "must not be empty")
        case .identifier:
            let isValid: Bool =
                text.utf8.allSatisfy { $0.isAlphanumeric || $0 == UInt8(ascii: "_") }
                && text.first?.isNumber == false
            return demand(isValid, "must be a C identifier")
        case .httpHeader:
            return demand(
                text.utf8.allSatisfy { $0.isAlphanumeric || $0 == UInt8(ascii: "-") },
                "a valid HTTP header must consist of alphanumeric characters or '-'")
        case .sysctl:
            let parts: [Substring] = text.split(omittingEmptySubsequences: false) {
                "./".contains($0)
            }
            return demand(
                parts.allSatisfy {
                    Self.label.problems(String($0.map { $0 == "_" ? "-" : $0 })).isEmpty
                },
                "must be lowercase alphanumeric segments separated by '.' or '/'")
        case .driver:
            return Self.subdomain.problems(text.lowercased())
                + demand(text.utf8.count <= 63, "must be no more than 63 bytes")
        case .containerResource:
            return Self.resource(text, ["cpu", "memory", "ephemeral-storage"], "for containers")
        case .quotaResource: return Self.resource(text, Self.quotaResources, "for quota")
        }
    }

    private static func resource(_ name: String, _ standard: [String], _ use: String) -> [String] {
        let problems: [String] = Self.qualifiedName.problems(name)
        let isHugePages: Bool =
            name.hasPrefix("hugepages-") || name.hasPrefix("requests.hugepages-")
        guard problems.isEmpty, !name.contains("/"), !isHugePages, !standard.contains(name) else {
            return problems
        }
        return ["must be a standard resource \(use)"]
    }

    private static let quotaResources: [String] = [
        "cpu", "memory", "ephemeral-storage", "requests.cpu", "requests.memory", "requests.storage",
        "requests.ephemeral-storage", "limits.cpu", "limits.memory", "limits.ephemeral-storage",
        "pods", "resourcequotas", "services", "replicationcontrollers", "secrets", "configmaps",
        "persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
    ]
}

extension UInt8 {
    fileprivate var isAlphanumeric: Bool { self &- 0x30 < 10 || (self | 0x20) &- 0x61 < 26 }
    fileprivate var isNameByte: Bool { isAlphanumeric || "-_.".utf8.contains(self) }
}

/// An address and a prefix length, as in `10.0.0.0/8`.
struct AddressRange {
    let isV4: Bool
    let prefixLength: Int
    /// The address in the high bits.
    private let bits: UInt128

    init?(_ text: String) {
        let parts: [Substring] = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, parts[1].first?.isNumber == true, let length = Int(parts[1]) else {
            return nil
        }
        let address: String = String(parts[0])
        isV4 = IPAddress.isV4(address)
        guard isV4 || IPAddress.isV6(address), length <= (isV4 ? 32 : 128) else { return nil }
        prefixLength = length
        let halves: [[UInt8]] = address.split(separator: "::", omittingEmptySubsequences: false)
            .map { $0.split(separator: ":").flatMap(Self.bytes) }
        let tail: [UInt8] = halves.count == 2 ? halves[1] : []
        let zeros: [UInt8] = [UInt8](repeating: 0, count: 16 - halves[0].count - tail.count)
        bits = (halves[0] + zeros + tail).reduce(0) { $0 << 8 | UInt128($1) }
    }

    private static func bytes(_ group: Substring) -> [UInt8] {
        guard !group.contains("."), let number = UInt16(group, radix: 16) else {
            return group.split(separator: ".").compactMap { UInt8($0) }
        }
        return [UInt8(number >> 8), UInt8(number & 0xFF)]
    }

    func contains(_ other: AddressRange) -> Bool {
        isV4 == other.isV4 && prefixLength <= other.prefixLength
            && (bits ^ other.bits).leadingZeroBitCount >= prefixLength
    }
}

extension Findings {
    /// A string of a form. For the forms that may be numbers, those are checked too.
    mutating func format(_ path: String, _ value: JSON?, _ format: TextFormat) {
        if format == .share { notNegative(path, value) }
        if format == .portOrName { range(path, value, portRange) }
        guard let text = value.stringValue else { return }
        for problem in format.problems(text) { invalid(path, value, problem) }
    }
}

internal import FoundationEssentials
package import HTTPClient
package import Primitives

package struct S3Credentials: Sendable, Equatable, CustomStringConvertible {
    package var accessKeyID: String
    package var secretAccessKey: String
    package var sessionToken: String?

    package init(accessKeyID: String, secretAccessKey: String, sessionToken: String? = nil) {
        self.accessKeyID = accessKeyID
        self.secretAccessKey = secretAccessKey
        self.sessionToken = sessionToken
    }

    /// Keeps the secrets out of logs.
    package var description: String { "(credentials)" }
}

/// Where an S3 service is and how to authenticate to it.
package struct S3Configuration: Sendable {
    /// `http[s]://HOST[:PORT][/PATH]`; nil for AWS.
    package var endpoint: String?
    package var region: String
    /// Without them and a role, requests are unsigned, for public buckets.
    package var credentials: S3Credentials?
    package var role: S3Role?
    /// Nil: path style for custom endpoints, virtual hosts for AWS.
    package var usesPathStyle: Bool?
    package var identity: HTTPIdentity = HTTPIdentity()
    package var attemptsMax: Int = 5
    /// A lower limit for a server that does not respond, since each such attempt may take a whole timeout.
    package var silentAttemptsMax: Int = .max
    /// The first retry waits about this long; each further one doubles it, up to 20 seconds.
    package var backoff: Duration = .milliseconds(250)
    /// A request fails when no byte moves for this long.
    package var stallTimeout: Duration = .seconds(60)

    package init(
        endpoint: String? = nil, region: String = "us-east-1", credentials: S3Credentials? = nil
    ) {
        self.endpoint = endpoint
        self.region = region
        self.credentials = credentials
    }

    /// Reads this process's AWS variables and shared files.
    package static func fromEnvironment() throws(S3Error) -> S3Configuration {
        let environment: [String: String] = ProcessInfo.processInfo.environment
        return try resolve(
            assumesRoles: true, variables: { environment[$0] },
            file: { FileManager.default.contents(atPath: $0).map { Bytes($0) } })
    }

    /// Applies the AWS CLI's precedence: variables, the credentials file, the config file.
    /// - Parameter assumesRoles: only for this process's own variables. A role has the permissions
    ///   of the machine.
    package static func resolve(
        assumesRoles: Bool = false, variables: (String) -> String?,
        file: (String) -> Bytes? = { _ in nil }
    ) throws(S3Error) -> S3Configuration {
        func variable(_ name: String) -> String? {
            variables(name).map { String(SharedFile.trimmed($0[...])) }.flatMap {
                $0.isEmpty ? nil : $0
            }
        }
        func section(_ pathVariable: String, _ name: String, _ title: String) -> [String: String]? {
            let path: String? = variable(pathVariable) ?? variable("HOME").map { "\($0)/\(name)" }
            guard let path, let bytes = file(path) else { return nil }
            return SharedFile.section(title, of: bytes)
        }
        let name: String = variable("AWS_PROFILE") ?? "default"
        let secrets: [String: String]? = section(
            "AWS_SHARED_CREDENTIALS_FILE", ".aws/credentials", name)
        let config: [String: String]? =
            section("AWS_CONFIG_FILE", ".aws/config", "profile \(name)")
            ?? (name == "default" ? section("AWS_CONFIG_FILE", ".aws/config", name) : nil)
        guard name == "default" || secrets != nil || config != nil else {
            throw .configuration("AWS profile \"\(name)\" was not found")
        }
        let profile: [String: String] = (config ?? [:]).merging(secrets ?? [:]) { $1 }

        var result: S3Configuration = S3Configuration()
        result.credentials = try credentials { variable($0.uppercased()) }
        if result.credentials == nil {
            let unsupported: [String] = [
                "role_arn", "credential_process", "sso_session", "sso_start_url",
            ]
            if let setting = unsupported.first(where: { profile[$0] != nil }) {
                throw .configuration(
                    "AWS profile \"\(name)\" uses \(setting), which is not supported: give an"
                        + " access key")
            }
            result.credentials = try credentials { profile[$0] }
        }
        result.region =
            ["AWS_REGION", "AWS_DEFAULT_REGION"].compactMap(variable).first
            ?? profile["region"] ?? result.region
        if assumesRoles, result.credentials == nil {
            result.role = try S3Role(variable, region: result.region)
        }
        result.endpoint =
            ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"].compactMap(variable).first
            ?? profile["s3.endpoint_url"] ?? profile["endpoint_url"]
        result.usesPathStyle =
            ["path": true, "virtual": false][
                variable("AWS_S3_ADDRESSING_STYLE") ?? profile["s3.addressing_style"] ?? ""]
        if let path = variable("AWS_CA_BUNDLE") ?? profile["ca_bundle"] {
            guard let bundle = file(path) else {
                throw .configuration("cannot read the CA bundle \(path)")
            }
            result.identity.authorities = bundle
        }
        if let text = variable("AWS_MAX_ATTEMPTS") ?? profile["max_attempts"] {
            guard let count = Int(text), count >= 1 else {
                throw .configuration("invalid AWS_MAX_ATTEMPTS \"\(text)\": expected 1 or more")
            }
            result.attemptsMax = count
        }
        return result
    }

    private static func credentials(
        _ setting: (String) -> String?
    ) throws(S3Error) -> S3Credentials? {
        switch (setting("aws_access_key_id"), setting("aws_secret_access_key")) {
        case (nil, nil): return nil
        case (let id?, let secret?):
            return S3Credentials(
                accessKeyID: id, secretAccessKey: secret, sessionToken: setting("aws_session_token")
            )
        default:
            throw .configuration("AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY must be set together")
        }
    }

    /// The scheme, the host with its port, and the encoded path of a location.
    func address(
        of location: S3Location
    ) throws(S3Error) -> (scheme: String, host: String, path: String) {
        guard !region.isEmpty, region.utf8.allSatisfy(PercentEncoding.isUnreserved) else {
            throw .configuration("invalid AWS region \"\(region)\"")
        }
        guard location.key.utf8.count <= S3Location.keyBytesMax else {
            throw .configuration("an S3 key may have at most \(S3Location.keyBytesMax) bytes")
        }
        let domain: String = region.hasPrefix("cn-") ? "amazonaws.com.cn" : "amazonaws.com"
        let base: String = endpoint ?? "https://s3.\(region).\(domain)"
        guard let scheme = ["http", "https"].first(where: { base.hasPrefix($0 + "://") }),
            !base.contains(where: { "@?# ".contains($0) })
        else {
            // Not echoed: it may hold a password.
            throw .configuration("invalid S3 endpoint: expected http[s]://HOST[:PORT][/PATH]")
        }
        let rest: Substring = base.dropFirst(scheme.count + 3)
        let host: String = String(rest.prefix { $0 != "/" })
        guard !host.isEmpty else { throw .configuration("the S3 endpoint has no host") }
        var root: Substring = rest.dropFirst(host.count)
        while root.hasSuffix("/") { root.removeLast() }
        let key: String = PercentEncoding.encode(location.key, keepsSlashes: true)
        // A wildcard certificate covers one DNS label.
        let isLabel: Bool = location.bucket.allSatisfy {
            $0.isASCII && ($0.isLowercase || $0.isNumber || $0 == "-")
        }
        guard usesPathStyle ?? (endpoint != nil || !isLabel) || !isLabel else {
            return (scheme, "\(location.bucket).\(host)", "\(root)/\(key)")
        }
        let bucket: String = PercentEncoding.encode(location.bucket)
        return (scheme, host, "\(root)/\(bucket)" + (key.isEmpty ? "" : "/\(key)"))
    }
}

/// The INI dialect of `~/.aws/config` and `~/.aws/credentials`.
enum SharedFile {
    /// The settings of a section; nested ones are named `s3.addressing_style`.
    static func section(_ title: String, of bytes: Bytes) -> [String: String]? {
        let text: String = SettingsText.decode(bytes)
        var settings: [String: String]?
        var isInside: Bool = false
        var parent: String?
        for raw in text.split(whereSeparator: \.isNewline) {
            let line: Substring = trimmed(raw)
            if line.hasPrefix("#") || line.hasPrefix(";") { continue }
            if line.hasPrefix("[") {
                let words: [Substring] = line.dropFirst().prefix { $0 != "]" }
                    .split(whereSeparator: \.isWhitespace)
                isInside = words.joined(separator: " ") == title
                if isInside, settings == nil { settings = [:] }
                parent = nil
            } else if isInside, let mark = line.firstIndex(of: "=") {
                let name: String = trimmed(line[..<mark]).lowercased()
                let value: String = plain(line[mark...].dropFirst())
                if let parent, raw.first?.isWhitespace == true {
                    settings?["\(parent).\(name)"] = value
                } else {
                    parent = value.isEmpty ? name : nil
                    if !value.isEmpty { settings?[name] = value }
                }
            }
        }
        return settings
    }

    /// A value without its comment and quotation marks.
    private static func plain(_ text: Substring) -> String {
        let comment: Substring.Index? = zip(text.indices, text.dropFirst()).first {
            text[$0.0].isWhitespace && "#;".contains($0.1)
        }?.0
        let value: Substring = trimmed(text[..<(comment ?? text.endIndex)])
        let isQuoted: Bool =
            value.count >= 2 && value.first == value.last && ["\"", "'"].contains(value.first)
        return String(isQuoted ? value.dropFirst().dropLast() : value)
    }

    static func trimmed(_ text: Substring) -> Substring {
        var text: Substring = text.drop { $0.isWhitespace }
        while text.last?.isWhitespace == true { text.removeLast() }
        return text
    }
}

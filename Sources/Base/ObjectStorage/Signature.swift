internal import HTTPClient
internal import Primitives

/// AWS Signature Version 4.
///
/// Computed here because Debian 12's libcurl (7.88) signs the query as given instead of sorting
/// and encoding it, and sends no `x-amz-content-sha256`, which S3 requires.
struct Signature {
    let credentials: S3Credentials
    let region: String
    let unixSeconds: Int64

    /// The query in the one form that is both sent and signed.
    static func canonical(_ query: [String: String]) -> String {
        query.map { (PercentEncoding.encode($0.key), PercentEncoding.encode($0.value)) }
            .sorted { $0 < $1 }.map { "\($0.0)=\($0.1)" }.joined(separator: "&")
    }

    /// `headers`, which have lower-case names and include `host`, and those that sign them.
    func sign(
        _ method: String, path: String, query: String, headers: [HTTPHeader], payloadHash: String
    ) -> [HTTPHeader] {
        let time: String = timestamp
        var signed: [HTTPHeader] = headers
        signed.append(HTTPHeader("x-amz-content-sha256", payloadHash))
        signed.append(HTTPHeader("x-amz-date", time))
        if let token = credentials.sessionToken {
            signed.append(HTTPHeader("x-amz-security-token", token))
        }
        signed.sort { $0.name < $1.name }
        let names: String = signed.map(\.name).joined(separator: ";")
        let lines: String = signed.map { "\($0.name):\($0.value)\n" }.joined()
        let request: String = "\(method)\n\(path)\n\(query)\n\(lines)\n\(names)\n\(payloadHash)"
        let steps: [String] = [String(time.prefix(8)), region, "s3", "aws4_request"]
        let scope: String = steps.joined(separator: "/")
        let text: String = "AWS4-HMAC-SHA256\n\(time)\n\(scope)\n\(Self.hash(Bytes(request.utf8)))"
        var code: Bytes = Bytes("AWS4\(credentials.secretAccessKey)".utf8)
        for step in steps + [text] { code = HMAC.sha256(key: code, Bytes(step.utf8)) }
        let hex: String = code.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        let value: String =
            "AWS4-HMAC-SHA256 Credential=\(credentials.accessKeyID)/\(scope), "
            + "SignedHeaders=\(names), Signature=\(hex)"
        return signed + [HTTPHeader("authorization", value)]
    }

    static func hash(_ bytes: Bytes) -> String {
        var digest: Digest = Digest()
        digest.update(bytes)
        return digest.text
    }

    /// As in `20130524T000000Z`.
    private var timestamp: String {
        func two(_ number: Int64) -> String { (number < 10 ? "0" : "") + String(number) }
        let (days, rest): (Int64, Int64) =
            unixSeconds.quotientAndRemainderFloored(dividingBy: 86_400)
        let (year, month, day): (Int64, Int64, Int64) = GregorianCalendar.date(daysSince1970: days)
        return "\(year)\(two(month))\(two(day))T"
            + "\(two(rest / 3_600))\(two(rest / 60 % 60))\(two(rest % 60))Z"
    }
}

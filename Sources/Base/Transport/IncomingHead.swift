/// A request's head while its headers arrive over HTTP/2, held to RFC 9113 §8.2 and §8.3. nghttp2
/// could do this, but it refuses an `:authority` that is a whole URL, as etcdctl 3.4 sends.
struct IncomingHead {
    /// How many headers were taken in.
    private(set) var count: Int = 0
    /// What was kept of it.
    private(set) var head = RequestHead(method: "", target: "", version: 2)
    /// What `content-length` says.
    private(set) var announcedBytes: Int?
    private var seen: PseudoHeaders = []
    private var hasPlainHeader = false
    private var isMalformed = false

    /// What HPACK counts for a header beside its name and value (RFC 7541 §4.1).
    static let headerOverheadBytes = 32

    private struct PseudoHeaders: OptionSet {
        var rawValue: UInt8

        static let method = PseudoHeaders(rawValue: 1)
        static let path = PseudoHeaders(rawValue: 2)
        static let authority = PseudoHeaders(rawValue: 4)
        static let scheme = PseudoHeaders(rawValue: 8)
        static let required: PseudoHeaders = [.method, .path, .scheme]
    }

    init() {
        head.headers.reserveCapacity(8)
    }

    /// Whether what has arrived is the head of a request, once no more headers come.
    var isValid: Bool {
        let isPlace: Bool =
            head.target.utf8.first == UInt8(ascii: "/") || (head.method == "OPTIONS" && head.target == "*")
        return !isMalformed && seen.isSuperset(of: .required) && isPlace
    }

    /// Takes one header in.
    mutating func take(_ header: IncomingHeader) {
        count += 1
        switch header.kind {
        case .method:
            note(.method)
            head.method = header.value
        case .path:
            note(.path)
            head.target = header.value
        case .authority:
            note(.authority)
            head.authority = header.value
        case .scheme: note(.scheme)
        case .contentLength:
            if announcedBytes != nil { isMalformed = true }
            announcedBytes = Int(header.value)
            fallthrough
        case .regular:
            hasPlainHeader = true
            head.headers.append((header.name, header.value))
        case .dropped: hasPlainHeader = true
        case .malformed: isMalformed = true
        }
    }

    private mutating func note(_ kind: PseudoHeaders) {
        if hasPlainHeader || !seen.insert(kind).inserted { isMalformed = true }
    }
}

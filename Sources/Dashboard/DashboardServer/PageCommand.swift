internal import Dispatch
internal import Glibc
internal import HostSystem
internal import ResourceModel

/// A `keelson` command that the page asks for. The page changes the cluster only by running one, so
/// that what it shows is what happens.
///
/// SAFETY: `read` is given a buffer with its size.
struct PageCommand: Equatable, Sendable {
    private static let outputBytesMax: Int = 16 << 20

    private(set) var arguments: [String]
    private(set) var changesCluster: Bool = true

    /// - Parameter request: `action`, and the `resource`, `name`, `namespace`, `at` and `dryRun`
    ///   that it needs.
    init(_ request: JSON) throws(APIFailure) {
        func word(_ field: String) throws(APIFailure) -> String? {
            guard let text = request[field].stringValue, !text.isEmpty else { return nil }
            guard text.utf8.first != UInt8(ascii: "-"), text.utf8.allSatisfy({ $0 >= 0x20 }) else {
                throw .badRequest("invalid \(field) \(GoText.quoted(text))")
            }
            return text
        }
        let (resource, name): (String?, String?) = (try word("resource"), try word("name"))
        let object: [String] = resource.map { [$0 + (name.map { "/" + $0 } ?? "")] } ?? []
        let namespace: [String] = try word("namespace").map { ["-n", $0] } ?? []
        switch request["action"].stringValue ?? "" {
        case "status":
            // Only the page of one problem shows logs and history.
            let isBrief: Bool = object.isEmpty && request["details"] != true
            arguments = ["status", "-o", "json"] + (isBrief ? ["--brief"] : object) + namespace
            changesCluster = false
        case let verb where ["promote", "abort", "undo", "restart"].contains(verb):
            guard resource != nil, name != nil else {
                throw .badRequest("\(verb) needs a resource and a name")
            }
            arguments = ["rollout", verb] + object + namespace
        case "scale":
            guard resource != nil, name != nil,
                let replicas = try word("replicas").flatMap({ UInt32($0) })
            else { throw .badRequest("scale needs a resource, a name and a number of replicas") }
            arguments = ["scale"] + object + namespace + ["--replicas", "\(replicas)"]
        case "silence":
            guard resource != nil, name != nil else {
                throw .badRequest("silence needs a resource and a name")
            }
            arguments = ["problem", "silence"] + object + namespace + ["--for", "1h"]
        case "restore":
            guard let moment = try word("at"), resource != nil || (name == nil && namespace != [])
            else { throw .badRequest("restore needs a moment, and a resource or a namespace") }
            changesCluster = request["dryRun"] != true
            arguments =
                ["history"] + object + namespace + ["--restore", moment]
                + (changesCluster ? [] : ["--dry-run"])
        case "suspend":
            guard let name else { throw .badRequest("suspend needs a name") }
            arguments = ["sync", "suspend", name]
        case "revert":
            let objects: [String] = (try word("objects") ?? "").split(separator: " ").map(
                String.init)
            guard let moment = try word("at"), !objects.isEmpty,
                objects.allSatisfy({ $0.utf8.first != UInt8(ascii: "-") })
            else { throw .badRequest("revert needs a moment and objects") }
            changesCluster = request["dryRun"] != true
            arguments =
                ["restore"] + objects + namespace + ["--to", moment]
                + (changesCluster ? ["--yes", "--no-wait"] : ["--dry-run"])
        case let other: throw .badRequest("unknown action \(GoText.quoted(other))")
        }
    }

    /// As it is typed in a shell, without a token.
    func text(_ connectionFlags: [String]) -> String {
        let words: [String] = arguments + connectionFlags.filter { !$0.hasPrefix("--token=") }
        return (["keelson"] + words).map { word in
            let isPlain: Bool = word.allSatisfy {
                $0.isASCII && ($0.isLetter || $0.isNumber || "-_=./:@+,".contains($0))
            }
            return isPlain ? word : "'" + word.replacing("'", with: #"'\''"#) + "'"
        }.joined(separator: " ")
    }

    /// - Returns: `output` and `exitCode`. The output has standard error too, except for a status.
    func run(_ connectionFlags: [String]) async throws(APIFailure) -> JSON {
        try await withCheckedContinuation {
            (continuation: CheckedContinuation<Result<JSON, APIFailure>, Never>) in
            DispatchQueue(label: "keelson.dashboard").async {
                do throws(HostFailure) {
                    continuation.resume(returning: .success(try wait(connectionFlags)))
                } catch {
                    continuation.resume(returning: .failure(.internalError("\(error)")))
                }
            }
        }.get()
    }

    private func wait(_ connectionFlags: [String]) throws(HostFailure) -> JSON {
        let (reader, process): (Descriptor, Int32) = try start(connectionFlags)
        var output: [UInt8] = []
        var buffer: [UInt8] = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count: Int = unsafe read(reader.number, &buffer, buffer.count)
            if count == 0 || (count < 0 && errno != EINTR) { break }
            if count > 0, output.count < Self.outputBytesMax { output += buffer[..<count] }
        }
        withExtendedLifetime(reader) {}
        return [
            "output": .string(String(decoding: output, as: UTF8.self)),
            "exitCode": .integer(Int64(Spawn.wait(for: process))),
        ]
    }

    private func start(_ connectionFlags: [String]) throws(HostFailure) -> (Descriptor, Int32) {
        let pipe: Pipe = try Pipe()
        let nothing: Descriptor = try HostFiles.open("/dev/null", O_RDWR)
        defer { withExtendedLifetime((pipe, nothing)) {} }
        let errors: Int32 = arguments[0] == "status" ? nothing.number : pipe.writer.number
        let spawn: Spawn = Spawn(
            path: "/proc/self/exe", arguments: ["keelson"] + arguments + connectionFlags,
            standard: [nothing.number, pipe.writer.number, errors])
        return (pipe.reader, try spawn.start())
    }
}

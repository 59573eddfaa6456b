internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import ResourceModel

/// The flags of the commands that start a container and may stay with it.
struct AttachOptions: ParsableArguments {
    @Option(help: "Container image.") var image: String
    @Option(help: "Always, IfNotPresent or Never.") var imagePullPolicy: String?
    @Option(help: "NAME=value; repeatable.") var env: [String] = []
    @Flag(name: [.customShort("i"), .long], help: "Pass stdin to the container.") var stdin: Bool =
        false
    @Flag(name: [.customShort("t"), .long], help: "Allocate a TTY.") var tty: Bool = false
    @Flag(
        inversion: .prefixedNo,
        help: "Wait for the container and show its output (default: with --stdin).")
    var attach: Bool?
    @Flag(name: .shortAndLong, help: "Print only the container's output.") var quiet: Bool = false
    @Option(help: "How long to wait for the container to start.") var podRunningTimeout: String =
        "1m"

    var isAttached: Bool { attach ?? stdin }

    func container(named name: String) throws -> JSON {
        guard stdin || !tty else {
            throw CommandFailure("-i/--stdin is required for containers with -t/--tty=true")
        }
        var container: JSON = ["name": .string(name), "image": .string(image), "resources": [:]]
        container["imagePullPolicy"] = imagePullPolicy.map(JSON.string)
        if !env.isEmpty {
            container["env"] = .array(
                try env.pairs("--env").map {
                    JSON.variable($0.key, $0.value)
                })
        }
        if stdin { container["stdin"] = true }
        if tty { container["tty"] = true }
        return container
    }

    /// Stays with a container until it ends or the user leaves it.
    /// - Returns: its exit code; nil if it still runs.
    func follow(_ container: String, in place: ObjectPlace, _ session: Session) throws -> Int32? {
        var pod: JSON = .null
        func status() -> JSON? {
            ["containerStatuses", "ephemeralContainerStatuses"].flatMap {
                pod["status"][$0].arrayValue ?? []
            }
            .first { $0["name"] == .string(container) }
        }
        func end() -> JSON? {
            status()["state"]["terminated"] ?? status()["lastState"]["terminated"]
        }
        func wait(_ time: Duration?, until holds: @escaping () -> Bool) throws -> Bool {
            try Waiting(session, timeout: time).follow(place) { found in
                guard let found else { throw CommandFailure("\(place.printed) was deleted") }
                pod = found
                return holds()
            }
        }
        let waitTimeout: Duration? = try ShortDuration.parse(
            podRunningTimeout, flag: "pod-running-timeout")
        guard try wait(waitTimeout, until: { status()["state"]["running"] != nil || end() != nil })
        else {
            let cause: JSON? =
                status()["state"]["waiting"]
                ?? pod["status"]["conditions"].arrayValue?.first { $0["status"] == "False" }
            let words: [String] = ["reason", "message"].compactMap { cause[$0].stringValue }
            throw CommandFailure(
                (["container \(container) did not start in time"] + words).joined(separator: ": "))
        }
        var log = ContainerLog(path: try place.path("log"), container: container)
        var isOutputShown: Bool = false
        if stdin, end() == nil {
            // An attachment lacks what came before it. It also works for a user who may not read logs.
            try? log.showRest(following: false, session.client)
            if tty, !quiet {
                Standard.complain("If you don't see a command prompt, try pressing enter.")
            }
            var process = ContainerProcess(
                pod: pod, container: container, input: 0, wantsTerminal: tty, isQuiet: quiet)
            process.output = {
                isOutputShown = isOutputShown || !$0.isEmpty
                Standard.write($0)
            }
            process.errors = {
                isOutputShown = isOutputShown || !$0.isEmpty
                Standard.complain($0)
            }
            let outcome: Result<Void, any Error> = Result { try process.run(session) }
            let hasEnded: Bool = try wait(.seconds(10)) { end() != nil }
            if hasEnded, !isOutputShown {
                // It may have ended before the attachment began.
                try log.showRest(following: false, session.client)
            } else {
                try outcome.get()
            }
        } else {
            try log.showRest(following: true, session.client)
            _ = try wait(.seconds(10)) { end() != nil }
        }
        return end()["exitCode"].integerValue.map { Int32(clamping: $0) }
    }
}

/// A container's log, of which no byte is shown twice.
private struct ContainerLog {
    let path: String
    let container: String
    var shownBytes: Int = 0

    mutating func showRest(following: Bool, _ client: ClusterClient) throws {
        var request = ClusterClient.Request("GET", path)
        request.query = [("container", container), ("follow", following ? "true" : "")]
        let skipped: Int = shownBytes
        var offset: Int = 0
        defer { shownBytes = max(skipped, offset) }
        try client.stream(request) { piece in
            Standard.write(Array(piece.dropFirst(max(0, skipped - offset))))
            offset += piece.count
            return true
        }
    }
}

extension JSON {
    /// An entry of a container's `env`, which omits an empty value.
    static func variable(_ name: String, _ value: String) -> JSON {
        value.isEmpty ? ["name": .string(name)] : ["name": .string(name), "value": .string(value)]
    }
}

extension [String] {
    /// Values of the form `KEY=VALUE`.
    func pairs(_ flag: String) throws -> [(key: String, value: String)] {
        try map { text in
            guard let mark = text.utf8.firstIndex(of: UInt8(ascii: "=")), mark != text.startIndex
            else {
                throw CommandFailure("invalid \(flag) \(GoText.quoted(text)): expected KEY=VALUE")
            }
            return (String(text[..<mark]), String(text[text.utf8.index(after: mark)...]))
        }
    }

    /// The same as an object; nil if there are none.
    func object(_ flag: String) throws -> JSON? {
        isEmpty
            ? nil
            : try pairs(flag).reduce(into: JSON.emptyObject) { $0[$1.key] = .string($1.value) }
    }
}

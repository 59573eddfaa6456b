internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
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

    func container(named name: String) throws -> Container {
        guard stdin || !tty else {
            throw CommandFailure("-i/--stdin is required for containers with -t/--tty=true")
        }
        var container = Container.with {
            $0.name = name
            $0.image = image
            $0.resources = .init(.emptyObject)
        }
        container[optional: \.imagePullPolicy] = imagePullPolicy
        if !env.isEmpty {
            container.env = try env.pairs("--env").map { .variable($0.key, $0.value) }
        }
        if stdin { container.stdin = true }
        if tty { container.tty = true }
        return container
    }

    /// Stays with a container until it ends or the user leaves it.
    /// - Returns: its exit code; nil if it still runs.
    func follow(_ container: String, in place: ObjectPlace, _ session: Session) throws -> Int32? {
        var pod: Pod = .absent
        func status() -> ContainerStatus? {
            (pod.status.containerStatuses + pod.status.ephemeralContainerStatuses).first {
                $0.name == container
            }
        }
        func end() -> CoreV1.ContainerStateTerminated? {
            status()?.state.terminated ?? status()?.lastState.terminated
        }
        func wait(_ time: Duration?, until holds: @escaping () -> Bool) throws -> Bool {
            try Waiting(session, timeout: time).follow(place) { found in
                guard let found else { throw CommandFailure("\(place.printed) was deleted") }
                pod.json = found
                return holds()
            }
        }
        let waitTimeout: Duration? = try ShortDuration.parse(
            podRunningTimeout, flag: "pod-running-timeout")
        guard try wait(waitTimeout, until: { status()?.state.running != nil || end() != nil })
        else {
            let unmet: CoreV1.PodCondition? = pod.status.conditions.first { $0.status == "False" }
            let cause: [String]? =
                status()?.state.waiting.map { [$0.reason, $0.message] }
                ?? unmet.map { [$0.reason, $0.message] }
            let words: [String] = (cause ?? []).filter { !$0.isEmpty }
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
                pod: pod.json, container: container, input: 0, wantsTerminal: tty, isQuiet: quiet)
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
        return end().map { Int32(clamping: $0.exitCode) }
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

extension CoreV1.EnvVar {
    /// An entry of a container's `env`, which omits an empty value.
    static func variable(_ name: String, _ value: String) -> CoreV1.EnvVar {
        value.isEmpty ? .with { $0.name = name } : CoreV1.EnvVar(name, value)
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
    func object(_ flag: String) throws -> StringMap? {
        isEmpty
            ? nil
            : try pairs(flag).reduce(into: StringMap(.emptyObject)) { $0[$1.key] = $1.value }
    }
}

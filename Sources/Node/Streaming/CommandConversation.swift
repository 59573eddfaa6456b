internal import Primitives
internal import ResourceModel
internal import Transport

/// A client and a process that talk over a link, each on its channels.
struct CommandConversation: Sendable {
    let link: any ExecConnection
    let process: any PodProcess
    let streams: PodStreamSet

    private var socket: WebSocket { link.socket }

    /// Runs until the process has ended and the client knows, or until either has gone; no
    /// process is left behind.
    func run() async {
        await withTaskGroup { group in
            group.addTask { await tell() }
            group.addTask { await listen() }
            // While the process takes no input nobody listens: who has gone is noticed here.
            group.addTask { await socket.ended() }
            await group.next()
            process.end()
            socket.close(.goingAway)
            group.cancelAll()
        }
    }

    /// Tells what the process says, and how it ends.
    private func tell() async {
        do {
            try await withThrowingTaskGroup { group in
                group.addTask { try await tell(.stdout, on: streams.hasOutput ? .output : nil) }
                group.addTask { try await tell(.stderr, on: streams.hasErrors ? .errors : nil) }
                try await group.waitForAll()
            }
            await link.finish(Self.status(exitCode: try await process.exitCode()))
        } catch is WebSocketGone {
            // Nobody is there to be told.
        } catch is CancellationError {
            socket.close(.goingAway)
        } catch {
            await link.finish(APIFailure.internalError("\(error)").status)
        }
    }

    private func tell(_ output: PodOutput, on channel: CommandChannel?) async throws {
        try await process.pass(output) { bytes in
            guard let channel else { return }
            try await link.send(bytes, on: channel)
        }
    }

    /// What Kubernetes calls the end of a process.
    static func status(exitCode code: Int32) -> JSON {
        guard code != 0 else { return ["metadata": [:], "status": "Success"] }
        return [
            "metadata": [:], "status": "Failure", "reason": "NonZeroExitCode",
            "message": .string("command terminated with exit code \(code)"),
            "details": ["causes": [["reason": "ExitCode", "message": .string("\(code)")]]],
        ]
    }

    /// Passes on what the client says, until it says no more.
    private func listen() async {
        var takesInput = streams.hasInput
        await link.listen { input in
            switch input {
            case .bytes(let bytes): if takesInput { takesInput = await give(bytes) }
            case .terminalSize(let message): await resize(message)
            case .end:
                // It may have closed it itself.
                if takesInput { try? await process.closeInput() }
                takesInput = false
            }
        }
    }

    /// Gives the process input; answers whether it takes more.
    private func give(_ bytes: Bytes) async -> Bool {
        do {
            try await process.write(bytes)
            return true
        } catch {
            return false
        }
    }

    private func resize(_ message: Bytes) async {
        // What is no size changes none.
        guard let json = try? JSON(parsing: message),
            let columns = json["Width"].integerValue.flatMap({ UInt16(exactly: $0) }),
            let rows = json["Height"].integerValue.flatMap({ UInt16(exactly: $0) })
        else { return }
        await process.resize(columns: columns, rows: rows)
    }
}

internal import ClusterAccess
internal import Objects
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// The hooks of the pods that use a volume, through exec. Every call blocks.
struct PodHooks {
    /// On a volume, from before the first hook until after the last, so that the next recorder runs what a crash has left out.
    static let journal: String = "backup.keelson.dev/hooks-pending"

    let volume: String
    let client: ClusterClient
    /// Hears of the failures that `on-error: Continue` tolerates.
    var onTolerated: (String) -> Void = { _ in }

    /// Runs each pod's command before `body`, and the one after it whatever has happened.
    /// - Returns: whether there are commands before it, and all have succeeded.
    func run(in pods: [Pod], around body: () throws -> Void) throws -> Bool {
        let hooks: [(pre: BackupHook?, post: BackupHook?)] = try pods.map {
            (try BackupHook(.pre, of: $0), try BackupHook(.post, of: $0))
        }
        let isOwed: Bool = hooks.contains { $0.post != nil }
        if isOwed { try note(pods.map(\.uid).joined(separator: ",")) }
        var (begun, outcomes): ([Pod], Set<Bool>) = ([], [])
        let result = Result {
            for (pod, own) in zip(pods, hooks) {
                begun.append(pod)
                if let pre = own.pre { outcomes.insert(try run(pre, in: pod)) }
            }
            try body()
        }
        let ending = Result { if isOwed { try finish(in: begun) } }
        try result.get()
        try ending.get()
        return outcomes == [true]
    }

    /// Runs the commands after a backup. The journal stays while a pod could not be reached.
    func finish(in pods: [Pod]) throws {
        let results: [Result<Bool?, any Error>] = pods.map { pod in
            Result { try BackupHook(.post, of: pod).map { try run($0, in: pod) } }
        }
        for case .failure(let error) in results where !(error is VolumeError) { throw error }
        try note(nil)
        for result in results { _ = try result.get() }
    }

    private func note(_ uids: String?) throws {
        try client.call(
            "PATCH", ClusterClient.path("persistentvolumes", in: nil, volume),
            VolumeKeys.patch([Self.journal: uids]))
    }

    /// - Returns: false if it has failed and is optional.
    private func run(_ hook: BackupHook, in pod: Pod) throws -> Bool {
        do {
            let command: RemoteCommand = try client.exec(
                hook.command, in: hook.container, of: pod, hasInput: false)
            let deadline: ContinuousClock.Instant = .now + hook.timeout
            var (errors, output): (Bytes, Bytes) = ([], [])
            while .now < deadline {
                for event in try command.nextEvents() {
                    switch event {
                    case .output(let bytes): output += bytes.prefix(300 - output.count)
                    case .errors(let bytes): errors += bytes.prefix(300 - errors.count)
                    case .exited(0): return true
                    case .exited(let code):
                        throw BackupHook.error(code: code, output: errors + output)
                    case .failed(let reason): throw VolumeError(reason)
                    }
                }
            }
            throw hook.timeoutError
        } catch  where error is VolumeError || (error as? APIFailure)?.code ?? 500 < 500 {
            let failure: String = "\(hook.label) failed: \(VolumeError.text(of: error))"
            guard hook.isOptional else { throw VolumeError(failure) }
            onTolerated(failure)
            return false
        }
    }
}

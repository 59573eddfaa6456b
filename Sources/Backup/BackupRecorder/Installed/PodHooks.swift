internal import ClusterAccess
internal import Objects
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// The hooks of the pods that use a volume, through exec. Every call blocks.
struct PodHooks {
    let client: ClusterClient
    /// Hears of the failures that `on-error: Continue` tolerates.
    var onTolerated: (String) -> Void = { _ in }

    /// Runs the post hooks of those of these pods that still exist.
    /// - Returns: the first hook's failure.
    /// - Throws: if a pod cannot be reached.
    func unlock(_ uids: [String], in namespace: String?) throws -> (any Error)? {
        guard !uids.isEmpty else { return nil }
        var errors: [any Error] = []
        for pod in try client.items(ClusterClient.path("pods", in: namespace))
        where uids.contains(pod.uid) {
            do {
                _ = try BackupHook(.post, of: Pod(pod.json)).map { try run($0, in: Pod(pod.json)) }
            } catch {
                errors.append(error)
            }
        }
        if let error = errors.first(where: { !($0 is VolumeError) }) { throw error }
        return errors.first
    }

    /// - Returns: false if it has failed and is optional.
    func run(_ hook: BackupHook, in pod: Pod) throws -> Bool {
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

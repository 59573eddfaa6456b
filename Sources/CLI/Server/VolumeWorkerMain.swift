internal import CMalloc
internal import Glibc
internal import HostSystem
internal import StoreCommands
internal import VolumeData
internal import VolumeProtocol

/// The pods that read and fill claims on a stock Kubernetes.
enum VolumeWorkerMain {
    /// Does not return if the arguments ask for one.
    static func runIfAsked(_ arguments: [String]) {
        guard arguments.count == 3, arguments[1] == WorkerFrame.verb else { return }
        _ = signal(SIGPIPE, SIG_IGN)
        keelson_reuse_large_buffers()
        do {
            try runToEnd {
                arguments[2] == "wait" ? try await VolumeWorker.wait() : await VolumeWorker.serve()
            }
            exit(0)
        } catch {
            StandardStream.error.offer("error: \(error)\n")
            exit(1)
        }
    }
}

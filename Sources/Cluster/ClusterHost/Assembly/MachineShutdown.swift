internal import ChildProcesses
internal import HostSystem
internal import Logging
internal import Runtimes
internal import Synchronization

/// Tells a shutdown of the machine from a restart of the unit: both come as SIGTERM.
extension ControlPlane {
    /// Beside the pods' own time: for containers that are killed, sandboxes and the store.
    private static let shutdownMargin: Duration = .seconds(90)

    /// Stops the pods in order if systemd is stopping the machine. The unit is ordered after the
    /// network, which therefore stays up until this process has exited.
    func stopPodsIfMachineShutsDown() async {
        // Asking does not throw.
        guard machine.roles.contains(.node), await runBlocking({ Systemd.isShuttingDown })
        else { return }
        let bound: Duration = machine.shutdownGracePeriod
        log.info("stopping pods for shutdown", metadata: ["bound": "\(bound)"])
        SystemdNotifier.extendTimeout(by: bound + Self.shutdownMargin)
        endsPods.store(true, ordering: .relaxed)
        await children.withLock { $0[.node] }?.call(.shutDown, within: bound + .seconds(30))
    }
}

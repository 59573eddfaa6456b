internal import Kinds
package import Objects
internal import ResourceModel

/// A command that a pod's annotations run before or after its volumes are read. A pod with one of ours
/// has none of Velero's.
package struct BackupHook: Sendable, Equatable {
    package enum Phase: String, Sendable {
        case pre, post
    }

    package let label: String
    package let container: String
    package let command: [String]
    package let timeout: Duration
    /// Whether the backup goes on after its failure.
    package let isOptional: Bool

    /// Nil if the pod has none, or is not running.
    package init?(_ phase: Phase, of pod: Pod) throws(VolumeError) {
        guard pod.status.phase == .running else { return nil }
        let first: String = pod.spec.containers.first?.name ?? ""
        label = "\(phase)-command of pod \(pod.name)"
        if (pod.annotation(VolumeKeys.preCommand) ?? pod.annotation(VolumeKeys.postCommand)) != nil
        {
            guard
                let text = pod.annotation(
                    phase == .pre ? VolumeKeys.preCommand : VolumeKeys.postCommand)
            else { return nil }
            container = pod.annotation(VolumeKeys.container) ?? first
            (command, timeout, isOptional) = (
                Self.words(text) ?? ["sh", "-c", text], try Self.timeout(of: pod), false
            )
            return
        }
        let prefixes: [String] =
            ["\(phase).hook.backup.velero.io/"] + (phase == .pre ? ["hook.backup.velero.io/"] : [])
        guard let prefix = prefixes.first(where: { pod.annotation($0 + "command") != nil }),
            let text = pod.annotation(prefix + "command")
        else { return nil }
        // Velero does not refuse a bare number or lower case, so manifests have them.
        let duration: String = pod.annotation(prefix + "timeout") ?? "30s"
        guard
            let milliseconds = PolicyDuration.milliseconds(
                UInt32(duration) == nil ? duration : duration + "s")
        else {
            throw Self.invalid(
                prefix + "timeout", of: pod, expected: "a duration such as 90s or 1m30s")
        }
        guard
            let isOptional = ["continue": true, "fail": false][
                pod.annotation(prefix + "on-error")?.lowercased() ?? "fail"]
        else {
            throw Self.invalid(prefix + "on-error", of: pod, expected: "Fail or Continue")
        }
        container = pod.annotation(prefix + "container") ?? first
        guard isOptional || !text.hasPrefix("[") || Self.words(text) != nil else {
            throw Self.invalid(prefix + "command", of: pod, expected: "a JSON array of strings")
        }
        // Velero uses no shell.
        (command, self.isOptional) = (Self.words(text) ?? [text], isOptional)
        timeout = .milliseconds(milliseconds == 0 ? 30_000 : milliseconds)
    }

    /// How long a pod may be frozen, and each of our commands may run.
    package static func timeout(of pod: Pod) throws(VolumeError) -> Duration {
        guard let seconds = Int(pod.annotation(VolumeKeys.timeoutSeconds) ?? "60"),
            (1...600).contains(seconds)
        else {
            throw invalid(VolumeKeys.timeoutSeconds, of: pod, expected: "1 to 600")
        }
        return .seconds(seconds)
    }

    package var timeoutError: VolumeError {
        VolumeError("it did not end within \(timeout.components.seconds)s")
    }

    package static func error(code: Int32, output: [UInt8]) -> VolumeError {
        let line: Substring? = String(decoding: output, as: UTF8.self).split(separator: "\n").first
        return VolumeError(
            "exit code \(code)" + (line.map { ": " + GoText.quoted(String($0)) } ?? ""))
    }

    /// Nil for what is not a JSON array of words.
    private static func words(_ text: String) -> [String]? {
        ((try? JSON(parsing: text)).arrayValue?.compactMap(\.stringValue)).flatMap {
            $0.isEmpty ? nil : $0
        }
    }

    private static func invalid(_ key: String, of pod: Pod, expected: String) -> VolumeError {
        VolumeError(
            "pod \(pod.name): invalid \(key) \(GoText.quoted(pod.annotation(key) ?? "")): expected \(expected)"
        )
    }
}

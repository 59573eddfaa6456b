package import APIClient
package import Diagnosis
internal import Kinds
internal import Objects
internal import Primitives
internal import ResourceModel

/// Adds log lines and the preceding changes to findings.
package struct FindingDetails: Sendable {
    package static let findingsMax: Int = 25
    private static let logLineCount: Int = 5
    private static let timeMax: Duration = .seconds(10)

    package var flags = Undo.Flags()
    private let client: ObjectClient
    private let history: ObjectClient

    /// - Parameter recording: Serves the history in place of the cluster.
    package init(_ transport: any APITransport, recording: (any APITransport)? = nil) {
        client = ObjectClient(transport, manager: "keelson")
        history = ObjectClient(recording ?? transport, manager: "keelson")
    }

    /// Replaces the values of Secrets in what probes, hooks and runtimes have printed. `adding` does that too.
    package func masking(_ given: [Finding]) async -> [Finding] {
        var known: [[ObjectID]: [String]] = [:]
        var findings: [Finding] = given
        for (index, finding) in given.enumerated()
        where !finding.output.isEmpty || !finding.evidence.isEmpty {
            let ids: [ObjectID] = Set(finding.secrets).sorted()
            if known[ids] == nil { known[ids] = await secretValues(of: ids) }
            findings[index].mask(known[ids] ?? [])
        }
        return findings
    }

    /// - Returns: Also what could not be read, each with the reason.
    package func adding(to given: [Finding], of diagnosis: ClusterDiagnosis) async -> (
        findings: [Finding], omissions: [String: String]
    ) {
        var findings: [Finding] = await masking(given)
        var omissions: [String: String] = [:]
        let search = ChangeSearch(
            client: client, history: history, diagnosis: diagnosis, flags: flags,
            deadline: .now + Self.timeMax)
        for index in findings.indices.prefix(Self.findingsMax) {
            guard .now < search.deadline else {
                omissions["logs and history of later problems"] =
                    "the search timed out; run keelson status TYPE/NAME"
                break
            }
            do throws(APIFailure) {
                if let source = findings[index].logSource {
                    let secrets: [String] = await secretValues(
                        of: Set(given[index].secrets).sorted())
                    findings[index].logLines = try await lastLines(source, masking: secrets)
                }
            } catch {
                omissions["logs"] = error.message
            }
            do throws(APIFailure) {
                findings[index].change = try await search.change(before: given[index])
            } catch {
                omissions["history"] = error.message
            }
        }
        return (findings, omissions)
    }

    private func lastLines(_ source: Finding.LogSource, masking secrets: [String])
        async throws(APIFailure) -> [String]
    {
        var text: String = source.terminationMessage
        if text.isEmpty {
            let query: String =
                "container=\(ObjectClient.escaped(source.container))&previous=\(source.isPrevious)&tailLines=\(Self.logLineCount)&limitBytes=65536"
            let target: String =
                SnapshotReader.path(.pod, source.pod.namespace, source.pod.name) + "/log?" + query
            text = String(decoding: try await client.stream(target).body(), as: UTF8.self)
        }
        // A terminal's colours and titles.
        let escapes = #/\u{1B}(?:\[[0-9;?]*[@-~]|\][^\u{07}\u{1B}\n]*\u{07})/#
        let lines: [Substring] = text.split { $0 == "\n" || $0 == "\r\n" }
        return lines.suffix(Self.logLineCount).map { line in
            let plain: String =
                line.contains("\u{1B}") ? String(line).replacing(escapes, with: "") : String(line)
            return String(plain.masking(secrets).prefix(300))
        }
    }

    /// Applications print their connection strings when they crash. The longest value comes first.
    private func secretValues(of secrets: [ObjectID]) async -> [String] {
        // A user who may not read a Secret sees no more than `keelson logs` shows.
        let objects: [JSON] = await secrets.concurrentMap(width: SnapshotReader.width) { [client] in
            try await client.call(
                APIRequest("GET", SnapshotReader.path(.secret, $0.namespace, $0.name)))
        }.compactMap { try? $0.get() }
        var lines: [String] = []
        for entry in objects.flatMap({ CoreV1.Secret($0).data.entries }) {
            let text = String(decoding: Base64.decode(entry.value) ?? [], as: UTF8.self)
            for line in text.split(whereSeparator: \.isNewline) where line.count >= 4 {
                // A runtime quotes the command that it cannot start.
                lines += [String(line), String(GoText.quoted(String(line)).dropFirst().dropLast())]
            }
        }
        return lines.sorted { $0.count > $1.count }
    }
}

extension Finding {
    fileprivate mutating func mask(_ secrets: [String]) {
        evidence = evidence.map { $0.masking(secrets) }
        guard !output.isEmpty else { return }
        let start = String(decoding: message.utf8.dropLast(output.utf8.count), as: UTF8.self)
        output = output.masking(secrets)
        message = start + output
    }
}

extension String {
    fileprivate func masking(_ secrets: [String]) -> String {
        secrets.reduce(self) { $0.replacing($1, with: "***") }
    }
}

internal import ClusterAccess
package import Diagnosis
internal import Objects
internal import ResourceModel

/// Adds log lines and the preceding change to the findings that are printed.
package final class FindingDetails {
    private static let logLineCount: Int = 5
    private static let requestTimeout: Duration = .seconds(5)
    private static let timeMax: Duration = .seconds(10)

    /// What could not be read, each with the reason.
    package private(set) var omissions: [String: String] = [:]
    private let session: Session
    private let search: ChangeSearch

    /// - Parameters:
    ///   - recording: serves the history in place of the cluster.
    ///   - recordingFlags: name that recording to `keelson restore`.
    package init(_ given: Session, recording: Session? = nil, recordingFlags: [String] = []) {
        let client = ClusterClient(
            given.client.endpoint,
            requestTimeout: given.client.requestTimeout ?? Self.requestTimeout
        ) { _ in }
        session = Session(client, namespaceIsGiven: false)
        search = ChangeSearch(
            session, history: recording ?? session, restoreFlags: recordingFlags,
            clusterFlags: given.clusterFlags)
    }

    package func adding(to given: [Finding]) -> [Finding] {
        var findings: [Finding] = given
        let deadline: ContinuousClock.Instant = .now + Self.timeMax
        for index in findings.indices.prefix(FindingText.findingsMax) {
            guard .now < deadline else {
                omissions["logs and history of later problems"] =
                    "it takes too long; name one object"
                break
            }
            do {
                findings[index].logLines = try findings[index].logSource.map(lastLines) ?? []
            } catch {
                omissions["logs"] = session.text(error)
            }
            do {
                findings[index].change = try search.change(before: findings[index], until: deadline)
            } catch {
                omissions["history"] = session.text(error)
            }
        }
        return findings
    }

    private func lastLines(_ source: Finding.LogSource) throws -> [String] {
        guard let place = session.place(of: source.pod) else { return [] }
        var request = ClusterClient.Request("GET", try place.path("log"))
        request.accept = "*/*"
        request.query = [
            ("container", source.container), ("previous", source.isPrevious ? "true" : ""),
            ("tailLines", "\(Self.logLineCount)"), ("limitBytes", "65536"),
        ]
        var text: String = source.terminationMessage
        if text.isEmpty {
            text = String(decoding: try session.client.bytes(request), as: UTF8.self)
        }
        let secrets: [String] = secretValues(of: source.secrets)
        return text.split(whereSeparator: \.isNewline).suffix(Self.logLineCount).map { line in
            String(secrets.reduce(String(line)) { $0.replacing($1, with: "***") }.prefix(300))
        }
    }

    /// Applications print their connection strings when they crash. The longest value comes first.
    private func secretValues(of secrets: [ObjectID]) -> [String] {
        // A user who may not read a Secret sees no more than `keelson logs` shows.
        let objects: [JSON] = secrets.compactMap {
            try? session.place(of: $0).flatMap(session.find)
        }
        return objects.flatMap { CoreV1.Secret($0).data.entries }.compactMap {
            Base64.decode($0.value)
        }
        .flatMap { String(decoding: $0, as: UTF8.self).split(whereSeparator: \.isNewline) }
        .filter { $0.count >= 4 }.map(String.init).sorted { $0.count > $1.count }
    }
}

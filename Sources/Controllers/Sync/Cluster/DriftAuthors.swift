package import APIClient
internal import Messages
package import Objects
internal import ResourceModel
package import SyncPlanning

/// Looks up in Keelson's history who made the differences of an object.
package enum DriftAuthors {
    /// The store answers for the last minutes at once. A longer window may read a backup.
    package static let recentSeconds: Int64 = 60
    private static let timeout: Duration = .seconds(10)

    /// - Parameter version: the resource version that was compared; nil for a missing object.
    package static func adding(
        to differences: [Difference], of id: MemberID, resource: String, version: Int64?,
        since start: WallTime, _ client: ObjectClient
    ) async -> [Difference] {
        let query: [(String, String)] = [
            ("resource", resource), ("namespace", id.namespace), ("name", id.name),
            ("limit", "200"),
            ("after", start.text),
        ]
        let target: String =
            "/keelson/v1/history/changes?"
            + query.filter { !$1.isEmpty }.map { "\($0)=\(ObjectClient.escaped($1))" }.joined(
                separator: "&")
        // Without history, or the permission to read it, the field manager is all that is known.
        let page: JSON = await withTaskGroup(of: JSON.self) { group in
            group.addTask { (try? await client.call(APIRequest("GET", target))) ?? .null }
            group.addTask {
                try? await Task.sleep(for: timeout)
                return .null
            }
            defer { group.cancelAll() }
            return await group.next() ?? .null
        }
        let writes: [KeelsonV1.Change] = KeelsonV1.ChangeList(page).items.filter {
            $0.revision <= version ?? .max
        }
        return differences.map { $0.attributed(to: writes) }
    }
}

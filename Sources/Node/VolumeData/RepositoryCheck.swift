package import APIClient
internal import VolumeProtocol

/// The drill's reading of one repository: restic opens it, follows every snapshot to its blobs, and
/// decrypts a seventh of the data.
package enum RepositoryCheck {
    private static let attemptsMax: Int = 3

    package static var isAvailable: Bool { ResticProcess.command != nil }

    /// - Parameter files: serves the repository at its root.
    package static func run(
        _ files: any APITransport, password: String, day: Int64, in directory: String
    ) async throws {
        let restic: Restic = Restic(
            transport: files, route: "", password: password, directory: directory
        ) { _ in }
        for attempt in 1...attemptsMax {
            do {
                try await restic.run(["check", "--no-lock", "--read-data-subset=\(day % 7 + 1)/7"])
                return
            } catch  where attempt < attemptsMax {
                // A backup or a prune may have removed a file meanwhile.
                try await Task.sleep(for: .seconds(attempt))
            }
        }
    }
}

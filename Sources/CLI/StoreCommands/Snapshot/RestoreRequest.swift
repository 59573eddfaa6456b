internal import ArgumentParser
package import BackupArchive
package import EtcdServer
internal import FoundationEssentials
internal import Primitives
internal import ReplicatedStore

/// `--restore-from` and the flags that choose its moment.
package struct RestoreRequest: Sendable {
    package struct Failure: Error, CustomStringConvertible {
        package let description: String
    }

    package static let momentFlags: [String] = [
        "to", "from-cluster", "to-time", "to-revision", "cluster",
    ]

    package let location: String
    package let isRehearsal: Bool
    /// Tells one request from another. It is stored, so it keeps the first spelling of each flag.
    package let text: String
    private let target: RestoreTarget
    private let cluster: String?

    package var isPointInTime: Bool { if case .newest = target { false } else { true } }

    /// - Parameter flags: the values of `momentFlags`.
    package init(location: String, flags: [String: String], isRehearsal: Bool) throws(Failure) {
        let given: [String] = Self.momentFlags.compactMap { name in
            flags[name].map { "--\(name)=\($0)" }
        }
        guard !location.isEmpty else { throw Failure(description: "--restore-from is empty") }
        self.location = location
        self.isRehearsal = isRehearsal
        do {
            let options = try MomentOptions.parse(given)
            target = try options.target()
            cluster = options.cluster
            text = [
                location, options.toTime.map { "--to-time=" + $0 },
                options.toRevision.map { "--to-revision=" + (flags["to-revision"] ?? "\($0)") },
                options.cluster.map { "--cluster=" + $0 }, isRehearsal ? "--rehearsal" : nil,
            ].compactMap(\.self).joined(separator: " ")
        } catch {
            throw Failure(
                description: (error as? CommandFailure)?.message
                    ?? MomentOptions.message(for: error))
        }
    }

    /// The directory or prefix that it names, or that holds the snapshot that it names. Blocks.
    package func directory() throws -> String {
        let path: String = isBucketLocation(location) ? location : URL(filePath: location).path
        return try BackupOpener.isLocation(location) ? path : BytePath(path).directory
    }

    /// Builds a store in the data directory of the settings. Blocks.
    /// - Returns: the moment that it has, in milliseconds since 1970, and the ID of its cluster.
    package func perform(keys: BackupKeys, settings: StoreSettings, earlierRestores: Int)
        throws(Failure) -> (milliseconds: Int64, cluster: String?)
    {
        do {
            let local: LocalSnapshot = try BackupOpener(keys: keys, isOnePass: true)
                .snapshot(location, at: target, cluster: cluster)
            var restoration: Restoration = Restoration(path: local.path)
            // Agents that run on have seen the revisions of earlier restores, too.
            restoration.revisionStep =
                restoration.revisionStep * Int64(earlierRestores + 1) + local.revisionsAhead
            do {
                _ = try StoreRestore(
                    restoration, settings: settings, disk: local.disk,
                    onFault: endOnFault()
                ).run()
            } catch {
                throw local.pack?.failure ?? error
            }
            return (local.moment(asked: target), local.cluster)
        } catch {
            throw Failure(description: "cannot restore: " + CommandFailure(any: error).message)
        }
    }
}

extension LocalSnapshot {
    /// The time as of which volumes are restored with it, in milliseconds since 1970.
    func moment(asked target: RestoreTarget) -> Int64 {
        if case .time(let time) = target { return time }
        return milliseconds ?? nowMilliseconds
    }
}

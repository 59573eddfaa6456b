internal import KeelsonObjectModel
internal import Kinds
internal import Objects
package import ResourceModel

package typealias ClusterUpgrade = ClusterV1alpha1.ClusterUpgrade

extension KindDefinition {
    /// Moves all machines to one release (docs/reference/SERVERS-AND-NODES.md).
    package static let clusterUpgrade = KindDefinition(
        group: "keelson.dev", version: "v1alpha1", kind: "ClusterUpgrade",
        resource: "clusterupgrades", isNamespaced: false, hasStatus: true,
        lazySchema: ClusterUpgradeSchema.root,
        columns: [
            .text("Phase", at: "status.phase", "How far it has got."),
            .text("Message", at: "status.message", "What it waits for, or why it has stopped."),
            .age,
        ],
        strategy: Strategy(
            prepareForCreate: { $0[as: ClusterUpgrade.self].status = .absent },
            validate: { object, old in
                Findings.collect {
                    $0.clusterUpgrade(ClusterUpgrade(object), old: old.map { ClusterUpgrade($0) })
                }
            }))
}

extension ClusterV1alpha1.ReleaseFile {
    package static let bytesMax: Int = 2 << 30
    /// How much of it one request carries.
    package static let pieceBytes: Int = 1 << 20

    /// Its route at a server.
    package static func route(sha256: String) -> String { "/keelson/v1/releases/" + sha256 }

    package static func isDigest(_ text: String) -> Bool {
        text.utf8.count == 64 && text.utf8.allSatisfy("0123456789abcdef".utf8.contains)
    }
}

extension Findings {
    fileprivate mutating func clusterUpgrade(_ upgrade: ClusterUpgrade, old: ClusterUpgrade?) {
        singleton(upgrade.name)
        let spec: ClusterV1alpha1.ClusterUpgradeSpec = upgrade.spec
        if spec.files.isEmpty { required("spec.files") }
        var platforms: Set<String> = []
        for (index, file) in spec.files.enumerated() {
            let path: String = "spec.files[\(index)]"
            if file.architecture.isEmpty { required(path + ".architecture") }
            if file.format.isEmpty { required(path + ".format") }
            if !ClusterV1alpha1.ReleaseFile.isDigest(file.sha256) {
                invalid(path + ".sha256", .string(file.sha256), "must be 64 hexadecimal digits")
            }
            range(
                path + ".sizeBytes", .integer(Int64(file.sizeBytes)),
                1...Int64(ClusterV1alpha1.ReleaseFile.bytesMax))
            let platform: String = "\(file.format) for \(file.architecture)"
            if !platforms.insert(platform).inserted { duplicate(path, .string(platform)) }
        }
        range("spec.batchSize", spec[raw: \.batchSize], 1...5_000)
        if !spec.timeout.isEmpty,
            !(30_000...86_400_000).contains(PolicyDuration.milliseconds(spec.timeout) ?? 0)
        {
            invalid("spec.timeout", .string(spec.timeout), "must be a duration from 30s to 24h")
        }
        if let old { immutable("spec.files", spec[raw: \.files], was: old.spec[raw: \.files]) }
        if spec.rollBack, spec.confirmed {
            forbidden("spec", "an upgrade is either confirmed or rolled back")
        } else if old?.spec.rollBack == true, !spec.rollBack {
            forbidden("spec.rollBack", "cannot be taken back: start a new upgrade")
        } else if old?.spec.confirmed == true, !spec.confirmed {
            forbidden("spec.confirmed", "cannot be taken back")
        } else if spec.confirmed, old?.spec.confirmed != true, old?.phase != .upgraded {
            forbidden("spec.confirmed", "needs the phase Upgraded")
        }
    }
}

private enum ClusterUpgradeSchema {
    static let root: ObjectSchema = .resource(
        ClusterKinds.schemaPrefix + "ClusterUpgrade",
        "Moves all machines to one release. Its name is default.",
        [
            Field(
                2, "spec", .object(spec), "The release, and how it is installed.", isRequired: true),
            Field(3, "status", .object(status), "The observed state."),
        ])

    private static let spec = ObjectSchema(
        ClusterKinds.schemaPrefix + "ClusterUpgradeSpec", "A release, and how it is installed.",
        [
            Field(
                1, "files", .list(.object(file)),
                "One for each architecture and format. keelson upgrade sends them."),
            Field(
                2, "batchSize", .int32, "How many agents restart at once; a fifth of them if unset."
            ),
            Field(
                3, "timeout", .text,
                "After this a machine that is not back reverts itself; 5m if unset."),
            Field(4, "skipBackup", .boolean, "Starts without a backup."),
            Field(
                5, "ignoreStatus", .boolean, "Waits only for the store, not for other new problems."
            ),
            Field(6, "attempt", .int32, "A change tries again after a failure."),
            Field(7, "rollBack", .boolean, "Returns all machines to the release that they had."),
            Field(
                8, "confirmed", .boolean, "Deletes that release, and allows new storage formats."),
        ])

    private static let file = ObjectSchema(
        ClusterKinds.schemaPrefix + "ReleaseFile", "An archive or a Debian package.",
        [
            Field(1, "architecture", .text, "As in amd64."),
            Field(
                2, "format", .oneOf("Archive", "Package"),
                "Each machine takes the one that it was installed from."),
            Field(3, "sha256", .text, "The digest, which each machine verifies."),
            Field(4, "sizeBytes", .int64, "The size."),
        ])

    private static let status = ObjectSchema(
        ClusterKinds.schemaPrefix + "ClusterUpgradeStatus", "How far an upgrade has got.",
        [
            Field(
                1, "phase", .text,
                "Checking, Upgrading, Upgraded, Confirmed, Failed, RollingBack or RolledBack."),
            Field(2, "message", .text, "What it waits for, or why it has stopped."),
            Field(3, "attempt", .int32, "The attempt that this is about."),
            Field(4, "backup", .text, "The name of the backup that was taken first."),
            Field(
                5, "knownProblems", .list(.text),
                "What keelson status found before the first restart."),
            Field(6, "machines", .list(.object(machine)), "The servers, and then the agents."),
            Field(7, "waitingFor", .text, "The machines or the problem that it waits for."),
            Field(8, "waitingSince", .time(isMicro: false), "Since when it waits for that."),
            Field(9, "held", .boolean, "Whether it is unlikely to go on without help."),
            Field(10, "rollBackCause", .text, "Why it has gone back by itself."),
            Field(11, "canary", .text, "The first machine with a node, which must run a test pod."),
            Field(12, "canaryResult", .text, "Pending, Passed, or why the test was skipped."),
        ])

    private static let machine = ObjectSchema(
        ClusterKinds.schemaPrefix + "MachineStatus", "How far one machine has got.",
        [
            Field(1, "name", .text, "Its node, or else its store member."),
            Field(2, "version", .text, "What it runs."),
            Field(3, "state", .text, "What it has reported."),
            Field(4, "action", .text, "What it is asked to do."),
            Field(5, "message", .text, "Why it does not go on."),
            Field(6, "digest", .text, "The SHA-256 of the binary that it runs."),
            Field(7, "restartTime", .time(isMicro: false), "When its last restart ended."),
        ])
}

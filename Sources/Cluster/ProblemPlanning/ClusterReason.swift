/// The reasons of findings about servers, backups and notifications. A server's own findings bring
/// their reasons with them.
package enum ClusterReason: String, Sendable {
    case clockSkew = "ClockSkew"
    case memberDiverged = "MemberDiverged"
    case notChecked = "NotChecked"
    case readFails = "ReadFails"
    case sharedAddress = "SharedAddress"
    case unreachable = "Unreachable"
    case unreadable = "Unreadable"

    case retentionFailed = "RetentionFailed"
    case segmentFailed = "SegmentFailed"
    case snapshotFailed = "SnapshotFailed"
    case volumeAtRisk = "VolumeAtRisk"

    case awaitsSuccess = "AwaitsSuccess"
    case heartbeatFailing = "HeartbeatFailing"
    case receiverFailing = "ReceiverFailing"
}

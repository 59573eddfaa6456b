/// Ties the backups that an overwrite takes to each other. The restore point is taken while the pods run, and
/// a final backup once they have stopped. It is stored as the empty file `safety/BACKUP-POINT`.
package struct SafetyMark: Equatable, Sendable {
    package enum Role: Sendable { case point, final }

    /// The times of the marked backup and of its restore point, in milliseconds since 1970.
    package let backup: Int64
    let point: Int64

    package var name: String { "\(backup)-\(point)" }

    package init?(name: String) {
        let times: [Int64] = name.split(separator: "-").compactMap { Int64($0) }
        guard times.count == 2 else { return nil }
        (backup, point) = (times[0], times[1])
    }

    /// Nil if the last restore point has its final backup: a repeated attempt may find the restored files in the volume.
    package init?(_ role: Role, at milliseconds: Int64, after marks: [SafetyMark]) {
        let last: SafetyMark? = marks.max { $0.backup < $1.backup }
        guard let start = role == .point ? milliseconds : last?.point,
            role == .point || last?.backup == start
        else { return nil }
        (backup, point) = (milliseconds, start)
    }

    /// The second of the backup that undoes a restore, given that of its restore point.
    package static func undoSeconds(ofPoint seconds: Int64, _ marks: [SafetyMark]) -> Int64 {
        marks.filter { $0.point / 1_000 == seconds }.map { $0.backup / 1_000 }.max() ?? seconds
    }
}

/// Ties the backups that an overwrite takes to each other. The restore point is taken while the pods run, and
/// a final backup once they have stopped. It is stored as the empty file `safety/BACKUP-POINT`.
package struct SafetyMark: Equatable, Sendable {
    package enum Role: Sendable {
        case point, final
        /// The final backup of a repeated attempt, whose node has found the volume not yet replaced.
        case laterFinal
    }

    /// The times of the marked backup and of its restore point, in milliseconds since 1970.
    let backup: Int64
    let point: Int64

    var name: String { "\(backup)-\(point)" }

    init?(name: String) {
        let times: [Int64] = name.split(separator: "-").compactMap { Int64($0) }
        guard times.count == 2 else { return nil }
        (backup, point) = (times[0], times[1])
    }

    /// Nil for a `final` one if the last restore point has its final backup: a repeated attempt may find the restored files in the volume.
    init?(_ role: Role, at milliseconds: Int64, after marks: [SafetyMark]) {
        let last: SafetyMark? = marks.max { $0.backup < $1.backup }
        guard let start = role == .point ? milliseconds : last?.point,
            role != .final || last?.backup == start
        else { return nil }
        (backup, point) = (milliseconds, start)
    }

    /// The second of the backup that undoes a restore, given that of its restore point.
    static func undoSeconds(ofPoint seconds: Int64, _ marks: [SafetyMark]) -> Int64 {
        marks.filter { $0.point / 1_000 == seconds }.map { $0.backup / 1_000 }.max() ?? seconds
    }
}

/// The marks of one claim, in the directory `safety` of its repository.
package struct SafetyMarks {
    package static let directory: String = "safety"

    private let marks: [SafetyMark]

    /// - Parameter files: the names in that directory.
    package init(files: [String]) { marks = files.compactMap(SafetyMark.init(name:)) }

    package var files: [String] { marks.map(\.name) }

    /// The file that marks a new backup; nil if it needs none.
    package func file(marking milliseconds: Int64, as role: SafetyMark.Role) -> String? {
        SafetyMark(role, at: milliseconds, after: marks)?.name
    }

    /// The files of backups that are gone.
    package func stale(before oldest: Int64) -> [String] {
        marks.filter { $0.backup < oldest }.map(\.name)
    }

    /// The backups that the last restores need for their undo, however many backups have followed.
    package func held(nowMilliseconds: Int64) -> Set<Int64> {
        let undoable: [SafetyMark] = marks.filter {
            nowMilliseconds - $0.backup < Self.heldMilliseconds
        }
        let last: [Int64] = Dictionary(grouping: undoable, by: \.point).values.compactMap {
            $0.map(\.backup).max()
        }
        return Set(last.sorted().suffix(Self.heldMax))
    }

    private static let heldMilliseconds: Int64 = 86_400_000
    private static let heldMax: Int = 3
}

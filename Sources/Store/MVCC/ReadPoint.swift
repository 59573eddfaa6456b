/// The place in history that a read sees: a revision, and perhaps the first changes of the next one.
/// A read in the middle of a transaction sees the changes that came before it.
struct ReadPoint: Sendable {
    let revision: Int64
    /// How many records of the next revision it sees.
    let laterChanges: Int32

    init(_ revision: Int64, laterChanges: Int32 = 0) {
        self.revision = revision
        self.laterChanges = laterChanges
    }

    func sees(main: Int64, sub: Int32) -> Bool {
        main <= revision || (sub < laterChanges && main - 1 == revision)
    }
}

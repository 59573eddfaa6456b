package import JSONModel

/// Work that a child process had in hand when it died.
///
/// After a first death the journal has only the work's name. The next process adds a fingerprint of
/// the object to a suspect's, so a second death names the version to set aside, and work that is
/// not suspect pays nothing for fingerprints.
package struct Suspect: Sendable, Equatable {
    package let work: String
    /// Nil after the first death.
    package let fingerprint: String?
    /// How the process died, and where.
    package let cause: String

    /// - Parameter subject: as the journal has it.
    package init(subject: String, cause: String) {
        let parts: [Substring] = subject.split(separator: "\n", maxSplits: 1)
        work = String(parts.first ?? "")
        fingerprint = parts.dropFirst().first.map(String.init)
        self.cause = cause
    }

    package init(_ json: JSON) {
        self.init(
            subject: json["subject"].stringValue ?? "", cause: json["cause"].stringValue ?? "")
    }

    package var json: JSON {
        ["subject": .string("\(work)\n\(fingerprint ?? "")"), "cause": .string(cause)]
    }
}

public import Testing

/// The Makefile finds a tagged suite by the name of its file, since no filter selects by tag.
extension Tag {
    /// `make test-etcd` runs the suite on an external etcd too.
    @Tag public static var externalEtcd: Self
    /// The suite drives all subjects at once, so the check of its own subject leaves it out.
    @Tag public static var allSubjects: Self
}

public import Testing

/// The Makefile finds a tagged suite by the name of its file, since no filter selects by tag.
extension Tag {
    /// `make test-etcd` runs the suite on an external etcd too.
    @Tag public static var externalEtcd: Self
    /// An end-to-end suite that `make test` runs. It needs no root, and no peer but kubectl and etcdctl.
    @Tag public static var smoke: Self
    /// A suite of a live module that needs root, and is left to `make test-integration`.
    @Tag public static var root: Self
}

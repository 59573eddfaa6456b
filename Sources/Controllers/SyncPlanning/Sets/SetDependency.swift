internal import Objects
internal import ResourceModel

/// How far a set of `spec.dependsOn` has come.
package enum SetDependency: Equatable, Sendable {
    case ready
    case underWay
    /// It has not read the commit, and reports this problem. Its next look at the source may end that.
    case troubled(String)
    case failed(String)

    /// A set of the same source has to be Ready with the same commit, and any other with its own newest one.
    /// - Parameter other: nil if no set has the name.
    package init(_ name: String, _ other: ManifestSet?, of set: ManifestSet, at commit: String) {
        guard let other else {
            self = .troubled("manifestset/\(name) does not exist")
            return
        }
        let isSameSource: Bool =
            set.spec.manifestsDirectory
            ? other.spec.manifestsDirectory
            : !set.spec.git.url.isEmpty && set.spec.git.json == other.spec.git.json
        let text: String = "manifestset/\(name) is \(other.state)"
        guard let newest = other.status.history.first, !isSameSource || newest.commit == commit,
            other.status.observedGeneration == other.generation
        else {
            self =
                other.spec.suspend
                ? .ready : other.status.problems.isEmpty ? .underWay : .troubled(text)
            return
        }
        self =
            newest.state == .ready || other.spec.suspend
            ? .ready : newest.state == .progressing ? .underWay : .failed(text)
    }
}

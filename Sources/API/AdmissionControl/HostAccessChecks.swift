internal import Objects
package import ResourceModel

/// The control that Keelson adds to `baseline` and `restricted`, at every version of the standard.
enum HostAccessChecks {
    /// - Parameter spec: of a pod, or of an object that has containers as a pod has.
    static func violations(of spec: JSON?) -> [KindExtension.Violation] {
        let names: [String] = PodSpec(spec ?? .null).containersOfAllTypes
            .filter { HostAccess.isHostImage($0.image) }.map { GoText.quoted($0.name) }
        guard !names.isEmpty else { return [] }
        let detail: String =
            "container\(names.count == 1 ? "" : "s") \(names.joined(separator: ", ")) must name an "
            + "image other than \"host\", which gives the node's files and processes"
        return [("host image", detail)]
    }
}

extension PodSecurity {
    /// The complaint about an object of an extension's kind whose pods would be refused for host
    /// access. What the object had before is left alone, so that one from before the namespace's
    /// label can still be changed and deleted.
    package func complaint(about object: JSON, old: JSON?, of added: KindExtension) -> String? {
        guard level != .privileged else { return nil }
        func violations(_ spec: JSON?) -> [KindExtension.Violation] {
            HostAccessChecks.violations(of: spec) + added.hostAccess(spec)
        }
        let before: [String] = violations(old["spec"]).map(\.detail)
        return complaint(listing: violations(object["spec"]).filter { !before.contains($0.detail) })
    }
}

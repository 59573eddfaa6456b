package import ResourceModel

/// The controls that Keelson adds to `baseline` and `restricted`, at every version of the standard.
enum HostAccessChecks {
    typealias Violation = (control: String, detail: String)

    private static let fileControl: String = "file:// models"
    private static let fileRemedy: String = "use pvc://, s3://, hf:// or https://"

    /// - Parameter spec: of a pod, a ServingRuntime, a ModelDeployment or a Model.
    static func violations(of spec: JSON?) -> [Violation] {
        var found: [Violation] = []
        let processes: [JSON] = ["initContainers", "containers", "ephemeralContainers"]
            .flatMap { spec[$0].items }.filter { HostAccess.isHostImage($0["image"].text) }
        if !processes.isEmpty {
            let detail: String =
                "\(named(processes, "container")) must name an image other than \"host\", "
                + "which gives the node's files and processes"
            found.append(("host image", detail))
        }
        let files: [JSON] = spec["volumes"].items.filter {
            HostAccess.isNodeFile(ModelVolume(of: $0)?.uri ?? "")
        }
        var readers: [String] = files.isEmpty ? [] : [named(files, "volume")]
        if HostAccess.isNodeFile(spec["uri"].text) { readers.append("spec.uri") }
        if HostAccess.isNodeFile(spec["model"]["uri"].text) { readers.append("spec.model.uri") }
        if !readers.isEmpty {
            let subject: String = readers.joined(separator: " and ")
            found.append((fileControl, "\(subject) must not read the node's files; \(fileRemedy)"))
        }
        return found
    }

    private static func named(_ owners: [JSON], _ noun: String) -> String {
        let names: [String] = owners.map { GoText.quoted($0["name"].text) }
        return "\(noun)\(owners.count == 1 ? "" : "s") \(names.joined(separator: ", "))"
    }
}

extension PodSecurity {
    /// The complaint about a Model, a ModelDeployment or a ServingRuntime whose pods would be
    /// refused for host access. What the object had before is left alone, so that one from before
    /// the namespace's label can still be changed and deleted.
    package func complaint(aboutServing object: JSON, old: JSON?) -> String? {
        guard level != .privileged else { return nil }
        let before: [String] = HostAccessChecks.violations(of: old["spec"]).map(\.detail)
        return complaint(
            listing: HostAccessChecks.violations(of: object["spec"]).filter {
                !before.contains($0.detail)
            })
    }
}

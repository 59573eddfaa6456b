internal import Objects
package import ResourceModel

extension KindDefinition {
    /// A version that a workload has had: what a roll-out can go back to.
    package static let controllerRevision = KindDefinition(
        "apps.v1.ControllerRevision",
        columns: [
            .shown("Controller", "The workload that owns this revision.") { object in
                guard let owner = Resource(object).controller?.json else { return "<none>" }
                let version = GroupVersion(apiVersion: owner["apiVersion"].stringValue ?? "")
                let kind = GroupName(
                    (owner["kind"].stringValue ?? "").lowercased(), group: version?.group ?? "")
                return "\(kind)/\(owner["name"].stringValue ?? "")"
            },
            .number("Revision", type: "string", at: "revision", "The revision number."),
            .age,
        ],
        strategy: Strategy(
            validate: { object, old in
                Findings.collect { findings in
                    if object["data"] == nil { findings.required("data", "data is mandatory") }
                    findings.notNegative("revision", object["revision"])
                    if let old { findings.immutable("data", object["data"], was: old["data"]) }
                }
            }))
}

internal import ModelKinds
package import Planning
package import ResourceModel

/// Of several versions with one alias, the newest is meant.
package enum ModelAliases {
    /// Says so if an alias of a version has no effect, since a newer version has it too.
    static func shadowedAlias(of version: Resource, in observed: Observed) -> String? {
        let name: String = ModelResolution.sharedName(of: version)
        for alias in ModelsV1alpha1.Model(version.json).spec.aliases {
            let all: [Resource] = observed[.model].inNamespace(version.namespace)
            guard let holder = try? ModelResolution.model(name, nil, alias: alias, all),
                holder.uid != version.uid
            else { continue }
            return
                "alias \(GoText.quoted(alias)) selects the newer Model \(holder.name); to move it "
                + "here, run: keelson set alias model/\(version.name) \(alias)"
        }
        return nil
    }

    /// The other versions of a model that have an alias, the newest last.
    package static func holders(of alias: JSON, besides version: Resource, among all: [Resource])
        -> [Resource]
    {
        let name: String = ModelResolution.sharedName(of: version)
        var rest: [Resource] = all.filter { $0.uid != version.uid }
        var found: [Resource] = []
        while let newest = try? ModelResolution.model(name, nil, alias: alias.stringValue, rest) {
            found.insert(newest, at: 0)
            rest.removeAll { $0.uid == newest.uid }
        }
        return found
    }
}

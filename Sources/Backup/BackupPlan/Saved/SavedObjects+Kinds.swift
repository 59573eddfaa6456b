internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The custom kinds that a backup defines.
extension SavedObjects {
    /// The custom kind that a singular, a short name or a kind's name means, with or without its
    /// group and in lower case: `boats.example.org` for `boat`. Any other text stays as it is.
    /// - Throws: `BackupError` if it may mean several.
    package func customKind(_ text: String) throws(BackupError) -> String {
        let name = String(text.prefix { $0 != "." })
        let definitions = ObjectName.root + "apiextensions.k8s.io/customresourcedefinitions/"
        var reader = BackupReader(self, range: .prefix(definitions))
        var meant: [String] = []
        while let saved = reader.next() {
            // What is no object defines nothing.
            let definition = try? JSON(parsing: saved.value)
            let names = definition["spec"]["names"]
            guard let group = definition["spec"]["group"].stringValue,
                let plural = names["plural"].stringValue,
                text == name || text == "\(name).\(group)"
            else { continue }
            if plural == name { return text }
            let others = [names["singular"].stringValue, names["kind"].stringValue?.lowercased()]
                + (names["shortNames"].arrayValue ?? []).map(\.stringValue)
            if others.contains(name) { meant.append("\(plural).\(group)") }
        }
        guard meant.count <= 1 else {
            throw BackupError(
                description: "\(text) may be \(meant.joined(separator: " or ")): add the API group")
        }
        return meant.first ?? text
    }
}

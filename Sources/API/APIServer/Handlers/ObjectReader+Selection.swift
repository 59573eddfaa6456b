internal import ResourceModel

extension ObjectReader {
    /// What label and field selectors choose of a resource.
    func selection(_ call: ResourceCall, _ options: ListOptions) throws(APIFailure) -> WatchFilter {
        let labels = try Self.labelSelector(options.labelSelector)
        let fields = try Self.fieldSelector(options.fieldSelector)
        let name = fields.requiredValue(of: "metadata.name")
        var filter = WatchFilter(name: name)
        let rest = fields.terms.filter { term in
            let isName = term.field == "metadata.name" && term.isEqual
            return !isName || name?.hasSameBytes(as: term.value) != true
        }
        guard !labels.isEmpty || !rest.isEmpty else { return filter }
        filter.selector = try ObjectSelector(labels, FieldSelector(rest), call.resource)
        return filter
    }

    private static func labelSelector(_ text: String) throws(APIFailure) -> LabelSelector {
        do throws(LabelSelector.Failure) {
            return try LabelSelector(parsing: text)
        } catch {
            throw .badRequest("unable to parse requirement: \(error)")
        }
    }

    private static func fieldSelector(_ text: String) throws(APIFailure) -> FieldSelector {
        do throws(FieldSelector.Failure) {
            return try FieldSelector(parsing: text)
        } catch {
            throw .badRequest(error.description)
        }
    }
}

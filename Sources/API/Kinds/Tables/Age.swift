import ResourceModel

extension JSON? {
    /// How long before `nowSeconds` the RFC 3339 time in this text was, as `kubectl get` shows it;
    /// `<unknown>` if there is none.
    func age(at nowSeconds: Int64) -> String {
        guard let seconds = timeSeconds else { return "<unknown>" }
        return HumanDuration.text(seconds: nowSeconds - seconds)
    }

    /// The RFC 3339 time in this text in seconds since 1970, parts of a second cut off.
    var timeSeconds: Int64? {
        stringValue.flatMap(Timestamp.seconds)
    }
}

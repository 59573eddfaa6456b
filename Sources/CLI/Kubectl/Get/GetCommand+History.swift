internal import CommandSupport
internal import ObjectHistory

extension GetCommand {
    /// What `--at` says; nil for the present.
    func moment(_ session: Session) throws -> Moment? {
        // A backup is opened at that moment.
        guard let at, backup.from == nil else { return nil }
        guard !watch, !watchOnly, subresource == nil, raw == nil else {
            throw CommandFailure("--at cannot be combined with --watch, --subresource or --raw")
        }
        let moment: Moment = try HistoryRequests.moment(at, flag: "at")
        try HistoryRequests.requireAPI(session)
        return moment
    }
}

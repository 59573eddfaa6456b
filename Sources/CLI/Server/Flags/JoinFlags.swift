internal import FoundationEssentials
internal import HostSystem
internal import Joining
internal import ObjectStorage

/// `--join`, `--token` and `--token-file`.
enum JoinFlags {
    /// Takes them out of the arguments; nil without `--join`.
    /// - Parameter hasJoined: whether the given data directory holds a membership, which needs no token.
    static func client(taking arguments: inout [String], hasJoined: (String?) -> Bool) throws
        -> JoinClient?
    {
        let values: [String: String]
        (values, arguments) = try OwnFlags.take(["join", "token", "token-file"], from: arguments)
        guard let url = values["join"] else {
            guard let flag = values.keys.min() else { return nil }
            throw FlagError("--\(flag) needs --join")
        }
        var token: String? = values["token"]
        let isMember: Bool = hasJoined(
            try OwnFlags.take(["data-dir"], from: arguments).values["data-dir"])
        if let path = values["token-file"] {
            guard token == nil else { throw FlagError("give --token or --token-file, not both") }
            do {
                let text: String = SettingsText.decode(try StandardStream.readAll(path: path))
                token = text.filter { !$0.isWhitespace }
            } catch {
                guard isMember, HostFiles.status(path) == nil else {
                    throw FlagError("cannot read --token-file \(path): \(error)")
                }
            }
        }
        token = token ?? ProcessInfo.processInfo.environment["KEELSON_TOKEN"]
        if isMember, token == "" { token = nil }
        guard token != nil || isMember else { throw FlagError(JoinClient.missingToken) }
        return try JoinClient(url: url, token: token)
    }
}

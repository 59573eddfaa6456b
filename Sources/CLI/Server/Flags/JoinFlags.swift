internal import FoundationEssentials
internal import HostSystem
internal import Joining
internal import ObjectStorage

/// `--join`, `--token` and `--token-file`.
enum JoinFlags {
    /// Takes them out of the arguments; nil without `--join`.
    static func client(taking arguments: inout [String]) throws -> JoinClient? {
        let values: [String: String]
        (values, arguments) = try OwnFlags.take(["join", "token", "token-file"], from: arguments)
        guard let url = values["join"] else {
            guard let flag = values.keys.min() else { return nil }
            throw FlagError("--\(flag) needs --join")
        }
        var token: String? = values["token"]
        if let path = values["token-file"] {
            guard token == nil else { throw FlagError("give --token or --token-file, not both") }
            do {
                let text: String = SettingsText.decode(try StandardStream.readAll(path: path))
                token = text.filter { !$0.isWhitespace }
            } catch {
                throw FlagError("cannot read --token-file \(path): \(error)")
            }
        }
        guard let token = token ?? ProcessInfo.processInfo.environment["KEELSON_TOKEN"] else {
            throw FlagError("--join needs --token; create one with: keelson token create")
        }
        return try JoinClient(url: url, token: token)
    }
}

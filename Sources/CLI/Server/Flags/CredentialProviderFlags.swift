internal import FoundationEssentials
internal import HostSystem
internal import Manifests
internal import PodModel
internal import StoreCommands

/// The kubelet's two flags for image credential providers.
enum CredentialProviderFlags {
    private static let names: [String] = [
        "image-credential-provider-config", "image-credential-provider-bin-dir",
    ]

    /// - Parameter skipped: gets what is wrong with the files. Pulls then have none of their logins.
    static func take(from arguments: inout [String], skipped: inout [String]) throws
        -> [CredentialProvider]
    {
        let values: [String: String]
        (values, arguments) = try OwnFlags.take(names, from: arguments)
        guard !values.isEmpty else { return [] }
        guard let path = values[names[0]], let directory = values[names[1]] else {
            throw FlagError("--\(names[0]) and --\(names[1]) go together")
        }
        do throws(FlagError) {
            return try providers(at: path, in: directory)
        } catch {
            skipped.append("\(error)")
            return []
        }
    }

    private static func providers(at path: String, in directory: String) throws(FlagError)
        -> [CredentialProvider]
    {
        let files: [String] =
            HostFiles.isFolder(path)
            ? HostFiles.names(in: path).filter {
                [".json", ".yaml", ".yml"].contains(where: $0.hasSuffix)
            }.sorted().map { "\(path)/\($0)" }
            : [path]
        var providers: [CredentialProvider] = []
        for file in files {
            do {
                for document in try Manifest.documents(in: HostFiles.read(file)) {
                    providers += try CredentialProvider.all(
                        in: document.value, directory: directory, duration: duration)
                }
            } catch {
                throw FlagError("--\(names[0]) \(file): \(error)")
            }
        }
        guard !providers.isEmpty, Set(providers.map(\.name)).count == providers.count else {
            throw FlagError(
                "--\(names[0]) \(path) must name at least one provider, and each only once")
        }
        for program in providers.map({ $0.command[0] })
        where HostFiles.isFolder(program) || !FileManager.default.isExecutableFile(atPath: program)
        {
            throw FlagError("--\(names[1]): \(program) is not an executable file")
        }
        return providers
    }

    private static func duration(_ text: String) -> Duration? {
        text.wholeMatch(of: #/0|(0[hms])+/#) != nil
            ? .zero : GoDuration.parse(text).map { .nanoseconds($0.nanoseconds) }
    }
}

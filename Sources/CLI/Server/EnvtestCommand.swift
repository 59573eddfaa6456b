internal import ArgumentParser
internal import ClusterHost
internal import FoundationEssentials
internal import HostSystem
internal import Primitives

/// `keelson envtest`: the programs that controller-runtime's envtest starts.
struct EnvtestCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "envtest",
        abstract: "Fill a directory for KUBEBUILDER_ASSETS, so that envtest runs on Keelson.",
        discussion: """
            KUBEBUILDER_ASSETS=$(keelson envtest bin/keelson) go test ./...
            KUBEBUILDER_ASSETS=$(keelson envtest bin/keelson) KEELSON_ENVTEST=all go test ./...
            """)

    @Argument(help: "The directory. Its absolute path is printed.", completion: .directory)
    var directory: String

    private static let mark: String = "# Written by keelson envtest."

    func run() throws {
        let path: String = URL(filePath: directory).standardizedFileURL.path
        guard let program = HostFiles.link("/proc/self/exe") else {
            throw FlagError("cannot find this program's path: /proc is not mounted")
        }
        let quoted: String = "'" + program.replacing("'", with: "'\\''") + "'"
        let commands: [(name: String, words: String)] = [
            ("etcd", " store --log-level=warn"), ("kube-apiserver", " " + KubeAPIServerMain.word),
            ("kubectl", ""),
        ]
        for (name, _) in commands where HostFiles.status("\(path)/\(name)") != nil {
            guard HostFiles.text("\(path)/\(name)", bytesMax: 8_192)?.contains(Self.mark) == true
            else {
                throw FlagError(
                    "\(path)/\(name) exists and is not Keelson's: choose another directory")
            }
        }
        try HostFiles.makeFolder(path, mode: 0o755)
        for (name, words) in commands {
            let script: String = "#!/bin/sh\n\(Self.mark)\nexec \(quoted)\(words) \"$@\"\n"
            try HostFiles.replace("\(path)/\(name)", with: Bytes(script.utf8), mode: 0o755)
        }
        print(path)
    }
}

/// `--default-runtime`, with which the systemd units name a runtime that yields to `--runtime`, and
/// to a cluster in loopback mode that would refuse it.
enum DefaultRuntime {
    /// Replaces the flag by `--runtime`, or drops it.
    /// - Parameter ranProcesses: is given the value of `--data-dir`.
    static func resolved(
        in arguments: [String], ranProcesses: (String?) throws -> Bool
    ) throws -> [String] {
        let (values, rest): ([String: String], [String]) = try OwnFlags.take(
            ["default-runtime"], from: arguments)
        guard let name = values["default-runtime"] else { return rest }
        guard ["process", "containerd"].contains(name) else {
            throw InvalidFlagValue(
                flag: "default-runtime", text: name,
                expected:
                    "process or containerd; a handler such as nvidia is for --default-runtime-handler"
            )
        }
        let given: Set<String> = OwnFlags.names(rest, [:])
        guard given.isDisjoint(with: ["runtime", "container-runtime-endpoint"]) else { return rest }
        let directory: String? = try OwnFlags.take(["data-dir"], from: rest).values["data-dir"]
        guard try given.contains("migrate-network") || !ranProcesses(directory) else { return rest }
        return ["--runtime", name] + rest
    }
}

internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import FoundationEssentials
internal import HostSystem
internal import Manifests
internal import ResourceModel

package struct EditCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "edit",
        abstract: "Edit objects with $KUBE_EDITOR, $EDITOR or vi, one after the other.",
        discussion: "keelson edit deployment/web")
    @Argument(help: "TYPE NAME… or TYPE/NAME….", completion: Completion.resources(behind: 1))
    var resources: [String] = []
    @OptionGroup var targets: TargetOptions
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Edit as yaml or json.")
    var output: String = "yaml"
    @Option(help: "Edit this subresource, such as status.") var subresource: String = ""
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    private static let header: String =
        "# Lines that begin with # are ignored. An empty file cancels the edit.\n"

    package init() {}

    func run(_ session: Session) throws {
        guard ["yaml", "json"].contains(output) else {
            throw CommandFailure("the flag 'output' must be one of yaml|json")
        }
        for place in try targets.places(resources, session, typeMeansAll: true) {
            try edit(place, session)
        }
    }

    /// The editor opens again with what was refused, until the user gives up.
    private func edit(_ place: ObjectPlace, _ session: Session) throws {
        let original: JSON = try session.get(place, subresource: subresource).withoutManagedFields
        let path: String =
            FileManager.default.temporaryDirectory.path
            + "/keelson-edit-\(UUID().uuidString.prefix(8)).\(output)"
        var (notes, text): (String, String) = (
            Self.header, try ObjectOutput(output).text(of: original, nil)
        )
        var refusal: (any Error)?
        while true {
            try HostFiles.write(Array((notes + text).utf8), at: path, mode: 0o600)
            try runEditor(path)
            let saved: String = String(decoding: try Standard.read(path), as: UTF8.self)
            let edited: String = saved.split(separator: "\n", omittingEmptySubsequences: false)
                .drop { $0.hasPrefix("#") }.joined(separator: "\n")
            if let refusal, edited == text {
                session.tell(refusal)
                throw CommandFailure(
                    "Edit cancelled, no valid changes were saved. A copy of your changes is in \(path)"
                )
            }
            do {
                let isChanged: Bool = try save(edited, over: original, place, session)
                try HostFiles.remove(path)
                return isChanged
                    ? Standard.say("\(place.printed) edited")
                    : Standard.complain("Edit cancelled, no changes made.")
            } catch {
                (refusal, text) = (error, edited)
                notes =
                    Self.header
                    + session.text(error).split(separator: "\n").map { "# \($0)\n" }.joined()
            }
        }
    }

    private func runEditor(_ path: String) throws {
        let editor: String = Standard.variable("KUBE_EDITOR") ?? Standard.variable("EDITOR") ?? "vi"
        var spawn: Spawn = Spawn(
            path: "/bin/sh", arguments: ["sh", "-c", editor + " \"$0\"", path])
        spawn.keepsSession = true
        guard Spawn.wait(for: try spawn.start()) == 0 else {
            throw CommandFailure(
                "there was a problem with the editor \(GoText.quoted(editor)); the file is \(path)")
        }
    }

    /// Sends only what the user changed, so that what others changed meanwhile stays.
    private func save(_ text: String, over original: JSON, _ place: ObjectPlace, _ session: Session)
        throws -> Bool
    {
        guard let edited = try Manifest.documents(in: Array(text.utf8)).first?.value,
            edited != original
        else { return false }
        guard
            ["apiVersion", "kind", "metadata.name"].allSatisfy({
                edited.value(at: $0) == original.value(at: $0)
            })
        else {
            throw CommandFailure("at least one of apiVersion, kind and name was changed")
        }
        let (patch, type): (JSON, PatchType) = place.kind.threeWayPatch(
            last: original, wanted: edited, live: original)
        _ = try session.patch(
            place, patch, type: type, manager: "kubectl-edit", subresource: subresource,
            query: [("fieldValidation", "Strict")])
        return true
    }
}

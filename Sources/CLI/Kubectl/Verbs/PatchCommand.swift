internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Manifests
internal import ResourceModel

/// `keelson patch`.
package struct PatchCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "patch", abstract: "Patch fields of objects.",
        discussion: """
            keelson patch deployment web -p '{"spec":{"replicas":3}}'
            keelson patch configmap a --type=json -p '[{"op":"remove","path":"/data/b"}]'
            """)
    @Argument(
        help: "TYPE NAME… or TYPE/NAME….",
        completion: Completion.resources(behind: 1))
    var resources: [String] = []
    @OptionGroup var targets: TargetOptions
    @Option(
        name: [.customShort("p", allowingJoined: true), .long], help: "The patch, JSON or YAML.")
    var patch: String?
    @Option(help: "A file with the patch.") var patchFile: String?
    @Option(help: "Patch type.") var type: Kind = .strategic
    @Option(help: "Patch this subresource, such as status.") var subresource: String?
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    enum Kind: String, ExpressibleByArgument, CaseIterable {
        case json
        case merge
        case strategic

        var type: PatchType {
            switch self {
            case .json: .json
            case .merge: .merge
            case .strategic: .strategic
            }
        }
    }

    package init() {}

    func run(_ session: Session) throws {
        let patch = try parsedPatch()
        for place in try targets.places(resources, session) {
            session.attempt {
                let before = try session.get(place, subresource: subresource ?? "")
                let after = try self.patch(place, patch, session)
                let isSame = before["metadata"]["resourceVersion"]
                    == after["metadata"]["resourceVersion"]
                let isChanged = change.dryRun != .none ? before != after : !isSame
                var patched: ObjectPlace = place
                if subresource == "scale" { (patched.kind.kind, patched.kind.group) = ("Scale", "autoscaling") }
                try change.say(isChanged ? "patched" : "patched (no change)", patched, after, session)
            }
        }
    }

    private func patch(
        _ place: ObjectPlace, _ patch: JSON, _ session: Session
    ) throws -> JSON {
        do {
            return try change.patch(
                place, patch, type: type.type, verb: "patch", subresource: subresource ?? "",
                session)
        } catch let failure as APIFailure where failure.reason == .unsupportedMediaType {
            throw CommandFailure(
                "\(type.type.contentType) is not supported by \(place.kind.apiVersion), "
                    + "Kind=\(place.kind.kind): \(failure.message)")
        }
    }

    private func parsedPatch() throws -> JSON {
        guard (patch == nil) != (patchFile == nil) else {
            throw CommandFailure(
                "must specify --patch or --patch-file containing the contents of the patch")
        }
        let text = try patch.map { ClusterOptions.plain($0) ?? "" }.map { Array($0.utf8) }
            ?? Standard.read(patchFile ?? "")
        do {
            guard let document = try Manifest.documents(in: text).first else {
                throw CommandFailure("the patch is empty")
            }
            return document.value
        } catch let error as ManifestError {
            let shown = patch ?? patchFile ?? ""
            throw CommandFailure("unable to parse \(GoText.quoted(shown)): \(error)")
        }
    }
}

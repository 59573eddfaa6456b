package import APIClient
package import BackupPlan
internal import Primitives
package import ResourceModel
internal import VolumeProtocol

extension VolumeLocation {
    /// One file or listing of a repository, in restic's default layout.
    func serve(_ file: [String], of claim: ClaimIdentity, _ call: VolumeCall) async throws -> Bytes
    {
        let isKind: Bool = ["data", "index", "keys", "snapshots"].contains(file.first ?? "")
        let name: String
        if file == ["config"] || (isKind && file.count == 1 && call.method == "GET") {
            name = "\(claim.repository)/\(file[0])"
        } else if isKind, file.count == 2, VolumeBackup.isID(file[1]) {
            let fan: String = file[0] == "data" ? file[1].prefix(2) + "/" : ""
            name = "\(claim.repository)/\(file[0])/\(fan)\(file[1])"
        } else {
            throw APIFailure.badRequest("not a file of a restic repository")
        }
        let (offset, count): (Int?, Int?) = (
            Int(call.query("offset") ?? "0"), call.query("count").map { Int($0) ?? -1 }
        )
        guard let offset, (0...VolumeKeys.fileBytesMax).contains(offset),
            (0...VolumeKeys.fileBytesMax).contains(count ?? 0),
            ["GET", "POST", "DELETE"].contains(call.method)
        else { throw APIFailure.badRequest("invalid method or range") }
        let found: Bytes? = try await VolumeArchive.with(self) { archive in
            let storage: any VolumeStorage = archive.storage
            switch call.method {
            case "POST"
            where try file[0] == "snapshots"
                && storage.size(of: claim.repository + "/config") == nil:
                throw VolumeError("the repository has changed during the backup")
            case "POST":
                // A prune has to write in order to free space, and so may exceed the limit a little.
                if file[0] == "data", let space = try LocalSpace(archive),
                    let refusal = space.refusal(of: Int64(call.body.count)),
                    space.usedBytes > space.bytesMax + space.bytesMax / 10
                        || space.spareBytes < call.body.count
                {
                    throw VolumeError("the volume cannot be backed up, since " + refusal)
                }
                try storage.write(name, call.body)
            case "DELETE": try storage.discard(name)
            case _ where call.query("size") != nil:
                return try storage.size(of: name).map { Bytes("\($0)".utf8) }
            case _ where isKind && file.count == 1:
                let files: [JSON] = try storage.list(name).compactMap { file in
                    let id: String = BytePath(file.name).name
                    guard VolumeBackup.isID(id), file.bytes > 0 else { return nil }
                    return ["name": .string(id), "size": .integer(Int64(file.bytes))]
                }
                return JSON.array(files).encoded
            default: return try storage.read(name, offset: offset, count: count)
            }
            return []
        }
        guard let found else { throw APIFailure.pageNotFound }
        return found
    }
}

/// A claim's repository, served as a server would, to a process that has only the location.
package struct StoredRepository: APITransport {
    package let claim: ClaimIdentity
    package let password: String
    let location: VolumeLocation
    var isWritable: Bool = false

    /// The target is `/FILE`, with a query.
    package func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        let parts: [Substring] = request.target.split { "?&".contains($0) }
        let call: VolumeCall = VolumeCall(
            method: request.method, path: [],
            query: { name in
                parts.first { $0.hasPrefix(name + "=") }.map {
                    String($0.dropFirst(name.count + 1))
                }
            }, body: request.body, node: nil, isAdministrator: false, authorize: { _, _, _, _ in })
        var place: VolumeLocation = location
        place.isReadOnly = !isWritable
        do {
            return BufferedResponse(
                try await place.serve(BytePath(parts.first ?? "").components, of: claim, call))
        } catch {
            throw APIFailure(ofBackups: error)
        }
    }
}

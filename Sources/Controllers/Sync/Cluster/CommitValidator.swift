internal import APIClient
internal import DiagnosisClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Tries all that a commit adds or changes as a dry run, before anything is written.
struct CommitValidator: Sendable {
    /// From so many objects of a kind in a namespace on, one list tells which of them exist.
    private static let listThreshold: Int = 20

    private enum Presence { case absent, member, foreign }

    let checker: ObjectChecker
    let commit: RenderedCommit
    let changed: Set<MemberID>

    /// - Returns: the changed objects that do not exist yet, and those that exist outside the set.
    func validate() async throws -> (absent: Set<MemberID>, adopted: Set<MemberID>) {
        let objects = Array(commit.stages(of: changed).joined())
        let absent: Set<MemberID> = await absent(among: objects)
        let outcomes: [Result<Presence, any Error>] = await objects.concurrentMap(
            width: ObjectChecker.width
        ) {
            try await validate($0, isAbsent: absent.contains($0.id))
        }
        var missing: Set<MemberID> = []
        var adopted: Set<MemberID> = []
        var errors: [String] = []
        for (object, outcome) in zip(objects, outcomes) {
            do {
                switch try outcome.get() {
                case .absent: missing.insert(object.id)
                case .foreign: adopted.insert(object.id)
                case .member: break
                }
            } catch let failure as SyncFailure where failure.reason == .notValidated {
                throw failure
            } catch {
                errors.append("\(object.document.origin): \(error.text)")
            }
        }
        guard let first = errors.first else { return (missing, adopted) }
        throw SyncFailure.invalid(
            first + (errors.count > 1 ? " (and \(errors.count - 1) more objects)" : "")
                + Self.advice(on: first))
    }

    static func advice(on message: String) -> String {
        message.contains("system:serviceaccount:")
            ? ". Grant it to the set's service account, or use keelson sync add --cluster-admin"
            : ""
    }

    private func absent(among objects: [DeclaredObject]) async -> Set<MemberID> {
        var absent: Set<MemberID> = []
        for (path, group) in Dictionary(
            grouping: objects, by: { $0.kind.path(in: $0.id.namespace) })
        where group.count >= Self.listThreshold {
            // Without the list, each object is read.
            guard
                let list = try? await checker.account.list(
                    target: path + "?limit=500", keeping: { Resource($0).name })
            else { continue }
            let names = Set(list.objects)
            absent.formUnion(group.map(\.id).filter { !names.contains($0.name) })
        }
        return absent
    }

    private func validate(_ object: DeclaredObject, isAbsent: Bool) async throws -> Presence {
        var presence: Presence = isAbsent ? .absent : .foreign
        do {
            if !isAbsent {
                presence =
                    try await checker.check(object).live.map {
                        Inventory.owner(of: $0) == checker.set.name ? .member : .foreign
                    } ?? .absent
            }
            if presence == .absent {
                _ = try await checker.account.apply(
                    encoded: object.document.bytes, at: object.kind.path(of: object.id),
                    isDryRun: true)
            }
        } catch let failure as APIFailure {
            switch DryRunRefusal(failure, of: object, changed: changed) {
            case .invalid: throw failure
            case .unavailable:
                throw SyncFailure(.notValidated, "cannot validate \(object.id): \(failure.message)")
            case .needsDefinition(let id):
                try LocalAdmission.validate(
                    object.document.json, definedBy: commit.objects[id]?.document.json ?? .null)
            case .needsNamespace: try await validateElsewhere(object)
            case .needsReference: break
            }
        }
        return presence
    }

    /// Only what is wrong with the object itself counts, not the other namespace's quotas and policies.
    private func validateElsewhere(_ object: DeclaredObject) async throws {
        var copy = Resource(object.document.json)
        copy.metadata.namespace = "default"
        do throws(APIFailure) {
            _ = try await checker.account.call(
                APIRequest(
                    "POST", object.kind.path(in: "default") + ObjectClient.writeQuery(true),
                    contentType: "application/json", body: copy.json.encoded))
        } catch {
            if [400, 413, 422].contains(error.code), !error.message.contains("denied") {
                throw error
            }
        }
    }
}

internal import ResourceModel
internal import Synchronization

/// Checks the sets' verdicts against the flaws of their commits, and their objects against the data.
struct SetMonitor {
    static let sets: String = "/apis/keelson.dev/v1alpha1/manifestsets"

    /// Until the first fault.
    var isUndisturbed: Bool = true
    /// The commits up to this index may have run on a node that could not report the end of a container.
    var lastUnwatched: Int = -1
    private let git: SimulatedGit
    private let database: SimulatedDatabase
    private let story: Story
    /// By the name of each set.
    private var statuses: [String: JSON] = [:]
    /// Of the objects that must never be deleted.
    private var uids: [String: String] = [:]
    private var newestSchema: Int = 0

    init(_ git: SimulatedGit, _ database: SimulatedDatabase, _ story: Story) {
        (self.git, self.database, self.story) = (git, database, story)
    }

    var summary: String {
        statuses.sorted { $0.key < $1.key }.map { "\($0): " + Self.condition($1, "message") }
            .joined(separator: "; ")
    }

    /// Whether both sets have judged the newest commit.
    var hasVerdicts: Bool {
        allAreAtHead {
            ["Ready", "Invalid", "RolledBack", "Failed"].contains(
                $0["history"][0]["phase"].stringValue ?? "")
        }
    }

    var isReady: Bool { allAreAtHead { Self.condition($0, "reason") == "Ready" } }

    /// - Parameter get: nil if the server does not answer.
    mutating func check(_ get: (String) -> JSON?) {
        // A migration after this moment belongs to the next check.
        let data: SimulatedDatabase.State = database.state.withLock { $0 }
        guard let sets = get(Self.sets) else { return }
        for set in sets["items"].arrayValue ?? [] {
            guard let team = TeamTree.Team(rawValue: set.itemName), let status = set["status"],
                case let old = statuses.updateValue(status, forKey: set.itemName)
            else { continue }
            if old.map({ Self.condition($0, "reason") }) != Self.condition(status, "reason")
                || old["commit"] != status["commit"]
            {
                story.tell(
                    "  \(team) is \(Self.condition(status, "reason")): \(Self.condition(status, "message"))"
                )
            }
            checkVerdicts(status, of: team)
            if team == .shop { checkWayBack(status, data) }
        }
        if let api = get("/apis/apps/v1/namespaces/shop/deployments/api"),
            let schema = api.value(at: "spec.template.spec.containers")[0]["command"][2].stringValue
                .flatMap({ Int($0) })
        {
            newestSchema = max(newestSchema, schema)
            if schema < min(newestSchema, data.schema) {
                story.fail(
                    "rows", "the API of schema \(schema) is put back on schema \(data.schema)")
            }
        }
        checkSurvival(
            ["data", "uploads"], in: get("/api/v1/namespaces/shop/persistentvolumeclaims"))
        checkSurvival(
            ["shared"],
            in: get("/api/v1/namespaces/shop/configmaps?fieldSelector=metadata.name%3Dshared"))
    }

    private func checkVerdicts(_ status: JSON, of team: TeamTree.Team) {
        let commits: [TeamTree] = git.commits
        for revision in status["history"].arrayValue ?? [] {
            guard let index = SimulatedGit.index(of: revision.string("commit")) else { continue }
            let (flaw, message): (TeamTree.Flaw?, String) = (
                commits[index][team].flaw, revision.string("message")
            )
            switch (revision.string("phase"), flaw) {
            case ("RolledBack", nil):
                story.fail("good", "\(team) has rolled back commit \(index): \(message)")
            case ("Ready", .crashes) where index <= lastUnwatched,
                ("Ready", .crashesLate) where index <= lastUnwatched:
                break
            case ("Ready", let flaw?):
                story.fail("bad", "\(team) is Ready with commit \(index), which \(flaw)")
            case ("Failed", nil) where isUndisturbed:
                story.fail("good", "\(team) has given up commit \(index): \(message)")
            case ("Failed", _?)
            where isUndisturbed && team == .site && !commits[index].sharesNamespace
                && commits.allSatisfy({ $0.owner == .shop }):
                story.fail("bad", "site has no data, and stays at commit \(index): \(message)")
            default: break
            }
        }
    }

    /// The backup that a failed commit names has the schema of the last Ready one.
    private func checkWayBack(_ status: JSON, _ data: SimulatedDatabase.State) {
        func revision(_ field: String) -> JSON? {
            status["history"].arrayValue?.first { $0["number"] == status[field] }
        }
        guard let ready = SimulatedGit.index(of: revision("lastReady")?.string("commit") ?? "")
        else {
            return
        }
        database.state.withLock { $0.readyCommit = ready }
        let schema: Int = git.commits[ready].shop.schema
        guard let failed = revision("current"), failed.string("phase") == "Failed",
            data.schema > schema
        else { return }
        let name: String = failed.string("backup")
        if data.backups[name]?.schema != schema {
            story.fail("rows", "the backup \"\(name)\" does not lead back to schema \(schema)")
        }
    }

    private mutating func checkSurvival(_ names: [String], in list: JSON?) {
        guard let items = list?["items"].arrayValue else { return }
        for name in names {
            let uid: String? = items.first { $0.itemName == name && !$0.isBeingDeleted }?.itemUID
            if let known = uids[name], uid != known { story.fail("rows", "\(name) was deleted") }
            uids[name] = uid
        }
    }

    private func allAreAtHead(_ isSo: (JSON) -> Bool) -> Bool {
        let head: JSON = .string(SimulatedGit.hash(of: git.commits.count - 1))
        return statuses.count == 2
            && statuses.values.allSatisfy { $0["history"][0]["commit"] == head && isSo($0) }
    }

    private static func condition(_ status: JSON, _ field: String) -> String {
        status["conditions"][0][field].stringValue ?? ""
    }
}

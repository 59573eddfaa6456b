internal import Backups
internal import ClusterAccess
internal import ModelKinds
internal import ObjectHistory
internal import ResourceModel

/// `keelson history --restore`: writes earlier states through the API, with the user's permissions,
/// and prints what `snapshot apply` prints.
struct HistoryRestore {
    let session: Session
    let isDryRun: Bool

    func run(_ selection: [(name: String, value: String)], at moment: Moment) throws {
        let isNamed: Bool = selection.contains { $0.name == "name" && !$0.value.isEmpty }
        var request: ClusterClient.Request = ClusterClient.Request(
            "GET", HistoryRequests.root + "/objects")
        request.query = selection + [("at", moment.description)]
        let items: [JSON] = try session.client.json(request)["items"].arrayValue ?? []
        let saved: [(name: ObjectName, object: JSON)] = items.compactMap { item in
            let object: JSON = item["object"] ?? .null
            return APIRestore.name(of: object, resource: item["resource"].stringValue ?? "")
                .map { ($0, object) }
        }
        guard !saved.isEmpty else {
            throw CommandFailure("nothing to restore: no such object existed at \(moment)")
        }
        var (created, changed, same): (Int, Int, Int) = (0, 0, 0)
        var skipped: [String: Int] = [:]
        // A dry run does not create the owners that later steps would find.
        var planned: Set<String> = []
        for (name, object) in APIRestore.ordered(saved, addedKinds: ModelAPI.kinds) {
            guard isNamed || !APIRestore.isSkipped(object, name) else {
                skipped[name.kind, default: 0] += 1
                continue
            }
            session.attempt {
                let step: RestoreStep = try restore(object, name, planned: planned)
                switch step.action {
                case .create:
                    created += 1
                    if isDryRun { planned.insert(object["metadata"]["uid"].stringValue ?? "") }
                case .change: changed += 1
                default: same += 1
                }
                let would: String = isDryRun && step.action != .none ? "would " : ""
                Standard.say(PlainText.line(would + step.line))
                guard case .change(let fields) = step.action else { return }
                Standard.say(fields.map { "    " + PlainText.line($0.description) })
            }
        }
        let kinds: [String] = skipped.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }
        Standard.say(
            "\(isDryRun ? "to create" : "created") \(created), "
                + "\(isDryRun ? "to change" : "changed") \(changed), same \(same), "
                + "skipped \(skipped.values.reduce(0, +))"
                + (kinds.isEmpty ? "" : " (\(kinds.joined(separator: ", ")))"))
    }

    private func restore(_ saved: JSON, _ name: ObjectName, planned: Set<String>) throws
        -> RestoreStep
    {
        guard let place = try place(of: saved, name: name.name, in: name.namespace) else {
            throw CommandFailure(
                "\(name): the server no longer has \(saved["apiVersion"].stringValue ?? "")")
        }
        var attempts: Int = 0
        while true {
            let present: JSON? = try session.find(place)
            guard present["metadata"]["deletionTimestamp"] == nil else {
                throw CommandFailure("\(name) is being deleted: restore it when it is gone")
            }
            var step: RestoreStep = try APIRestore.step(saved, name, over: present) { owner in
                if planned.contains(owner["uid"].stringValue ?? "") { return owner["uid"] }
                return try self.place(
                    of: owner, name: owner["name"].stringValue ?? "", in: name.namespace
                ).flatMap(session.find)["metadata"]["uid"]
            }
            guard !isDryRun, step.action != .none else { return step }
            do {
                try write(&step, to: place)
                return step
            } catch let failure as APIFailure {
                // A controller has written the status, or made a new namespace's defaults.
                attempts += 1
                guard failure.code == 409, attempts < 5 else { throw failure }
            }
        }
    }

    private func write(_ step: inout RestoreStep, to place: ObjectPlace) throws {
        var request: ClusterClient.Request =
            step.action == .create
            ? ClusterClient.Request("POST", place.kind.path(namespace: place.namespace))
            : ClusterClient.Request("PUT", try place.path())
        (request.body, request.query) = (step.value, [("fieldManager", "keelson-restore")])
        do {
            try session.client.json(request)
        } catch let failure as APIFailure {
            guard failure.code == 422, step.name.kind == "services", step.action == .create else {
                throw failure
            }
            request.body = APIRestore.withoutAllocations(try JSON(parsing: step.value)).encoded
            try session.client.json(request)
            step.note = "with a new address and node ports: its own are taken"
        }
    }

    /// - Parameter typed: an object or an owner reference.
    private func place(of typed: JSON, name: String, in namespace: String?) throws -> ObjectPlace? {
        try session.directory.kind(
            apiVersion: typed["apiVersion"].stringValue ?? "", kind: typed["kind"].stringValue ?? ""
        ).map { ObjectPlace($0, namespace: namespace ?? "", name: name) }
    }
}

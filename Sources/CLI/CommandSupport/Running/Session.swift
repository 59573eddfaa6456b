package import ArgumentParser
package import ClusterAccess
internal import HostSystem
package import ResourceModel

/// One command's dealings with a cluster.
package final class Session {
    package let client: ClusterClient
    package let directory: ResourceDirectory
    /// Whether the namespace was asked for, and did not come from a file.
    package let namespaceIsGiven: Bool
    /// Errors that were told while the command went on.
    package private(set) var failureCount = 0
    /// Whether a changed object has been shown, from which the next is to be set apart.
    package var hasShownObject = false
    /// The flags that chose the cluster, for a printed command that changes it.
    var clusterFlags: [String] = []

    package init(_ client: ClusterClient, namespaceIsGiven: Bool) {
        self.client = client
        self.namespaceIsGiven = namespaceIsGiven
        directory = ResourceDirectory(client)
        client.detour = RecorderLink().send
    }

    package var namespace: String { client.endpoint.namespace }

    /// Tells an error and goes on; the command fails at its end.
    package func tell(_ error: any Error) {
        tell(text(error))
    }

    /// The same in words.
    package func tell(_ text: String) {
        failureCount += 1
        if !text.isEmpty { Standard.complain(text) }
    }

    /// What kubectl says of an error.
    package func text(_ error: any Error) -> String {
        CommandFailure.text(error, at: client.endpoint)
    }

    /// Does something; what goes wrong is told, and does not keep others from being done.
    package func attempt(_ body: () throws -> Void) {
        do {
            try body()
        } catch {
            tell(error)
        }
    }

    /// An object as it is.
    package func get(_ place: ObjectPlace, subresource: String = "") throws -> JSON {
        try client.json(ClusterClient.Request("GET", place.path(subresource)))
    }

    /// An object as it is; nil if there is none.
    package func find(_ place: ObjectPlace) throws -> JSON? {
        do {
            return try get(place)
        } catch let failure as APIFailure where failure.reason == .notFound {
            return nil
        }
    }

    /// Changes an object by a patch and answers with it as it is then.
    package func patch(
        _ place: ObjectPlace, _ patch: JSON, type: PatchType, manager: String,
        isDryRun: Bool = false, subresource: String = "", query: [(String, String)] = []
    ) throws -> JSON {
        func send(_ patch: JSON, as type: PatchType) throws -> JSON {
            var request = ClusterClient.Request("PATCH", try place.path(subresource))
            request.contentType = type.contentType
            request.body = patch.encoded
            request.query = [("fieldManager", manager), ("dryRun", isDryRun ? "All" : "")] + query
            return try client.json(request)
        }
        do {
            return try send(patch, as: type)
        } catch let failure as APIFailure
            where failure.reason == .unsupportedMediaType && type == .strategic
            && place.kind.strategy != nil
        {
            // A stock Kubernetes serves Keelson's kinds as custom resources, which take no strategic
            // merge patch. Merging here gives the result that Keelson's server would.
            var attemptsLeft: Int = 5
            while true {
                attemptsLeft -= 1
                let live: JSON = try get(place, subresource: subresource)
                do {
                    return try send(place.kind.mergePatch(for: patch, on: live), as: .merge)
                } catch let failure as APIFailure
                    where failure.reason == .conflict && attemptsLeft > 0
                {
                    continue
                }
            }
        }
    }

    /// All objects of a kind, in pages.
    package func list(
        _ kind: ResourceKind, namespace: String, labels: String = "", fields: String = "",
        chunk: Int = 500
    ) throws -> (items: [JSON], resourceVersion: String) {
        var items: [JSON] = []
        var token = ""
        while true {
            var request = ClusterClient.Request("GET", kind.path(namespace: namespace))
            request.query = [
                ("labelSelector", labels), ("fieldSelector", fields),
                ("limit", chunk > 0 ? "\(chunk)" : ""), ("continue", token),
            ]
            let page = try client.list(kind, request, labels: labels, fields: fields)
            items += (page["items"].arrayValue ?? []).map { kind.naming($0) }
            token = page["metadata"]["continue"].stringValue ?? ""
            guard !token.isEmpty else {
                return (items, page["metadata"]["resourceVersion"].stringValue ?? "")
            }
        }
    }
}

extension ClusterClient {
    /// A page of a collection; a refusal says what was looked for.
    package func list(
        _ kind: ResourceKind, _ request: Request, labels: String, fields: String
    ) throws -> JSON {
        do {
            return try json(request)
        } catch let failure as APIFailure
            where failure.reason == .badRequest || failure.reason == .notFound
        {
            let name = "\"\(kind.group)/\(kind.version), Resource=\(kind.resource)\""
            guard !labels.isEmpty || !fields.isEmpty else {
                throw failure.adding("Unable to list \(name)")
            }
            throw failure.adding(
                "Unable to find \(name) that match label selector \(GoText.quoted(labels)), "
                    + "field selector \(GoText.quoted(fields))")
        }
    }
}

/// Where an object is.
package struct ObjectPlace {
    package var kind: ResourceKind
    /// Empty for objects without one.
    package var namespace: String
    package var name: String

    package init(_ kind: ResourceKind, namespace: String, name: String) {
        self.kind = kind
        self.namespace = kind.isNamespaced ? namespace : ""
        self.name = name
    }

    /// - Throws: for a name with which the address would be that of something else: of all objects
    ///   of the kind, or of their namespace.
    package func path(_ subresource: String = "") throws -> String {
        guard !name.isEmpty else { throw CommandFailure("resource name may not be empty") }
        try Self.check(name, as: "resource name")
        try Self.check(namespace, as: "namespace")
        return kind.path(namespace: namespace, name: name, subresource: subresource)
    }

    /// Refuses what means another place within an address.
    package static func check(_ segment: String, as what: String) throws {
        guard segment == "." || segment == ".." else { return }
        throw CommandFailure("invalid \(what) \"\(segment)\": [may not be '\(segment)']")
    }

    /// `deployment.apps/web`.
    package var printed: String { kind.printedKind + "/" + name }
}

/// How a patch says what is to change.
package enum PatchType: String, CaseIterable {
    case json
    case merge
    case strategic
    case apply

    package var contentType: String {
        switch self {
        case .json: "application/json-patch+json"
        case .merge: "application/merge-patch+json"
        case .strategic: "application/strategic-merge-patch+json"
        case .apply: "application/apply-patch+yaml"
        }
    }
}

extension ResourceKind {
    /// An item of a list, saying what it is.
    package func naming(_ item: JSON) -> JSON {
        var item = item
        if item["apiVersion"] == nil { item["apiVersion"] = .string(apiVersion) }
        if item["kind"] == nil { item["kind"] = .string(kind) }
        return item
    }
}

/// A command that asks a cluster.
package protocol ClusterCommand: ParsableCommand {
    var cluster: ClusterOptions { get }
    /// The exit code if something is wrong before the command can begin.
    static var failureCode: Int32 { get }
    func session() throws -> Session
    func run(_ session: Session) throws
}

extension ClusterCommand {
    package static var failureCode: Int32 { 1 }

    package func session() throws -> Session { try cluster.session() }

    package func run() throws {
        var begun: Session?
        Descriptors.holdInput()
        do {
            let session = try session()
            begun = session
            try run(session)
            if session.failureCount > 0 { throw CommandFailure.told }
        } catch let code as ExitCode {
            throw code
        } catch {
            let text = CommandFailure.text(error, at: begun?.client.endpoint)
            if !text.isEmpty { Standard.complain(text) }
            guard begun != nil else { throw ExitCode(Self.failureCode) }
            throw ExitCode((error as? CommandFailure)?.exitCode ?? 1)
        }
    }
}

/// The parts of the control plane that a `keelson server` runs, as `--roles` names them.
package struct ServerRoles: Equatable, Sendable {
    /// A part.
    package enum Role: String, CaseIterable, Sendable {
        case store, api, controllers, node
    }

    /// What is wrong with a list of roles.
    package enum Problem: Error, Equatable, CustomStringConvertible {
        case unknown(String)
        case missing(Role)

        package var description: String {
            switch self {
            case .unknown(let name):
                "unknown role \"\(name)\": expected "
                    + Role.allCases.map(\.rawValue).joined(separator: ", ")
            case .missing(let role):
                "role \(role.rawValue) cannot be left out: "
                    + (role == .store ? "that needs --store-endpoints" : "use keelson agent")
            }
        }
    }

    private let roles: Set<Role>

    /// What `keelson agent` runs.
    package static let agent: ServerRoles = ServerRoles(only: [.node])

    private init(only roles: Set<Role>) { self.roles = roles }

    /// Everything, if nothing is said.
    package init(_ text: String?, needsStore: Bool) throws(Problem) {
        var roles: Set<Role> = []
        for name in (text ?? "").split(separator: ",") {
            guard let role = Role(rawValue: String(name)) else { throw .unknown(String(name)) }
            roles.insert(role)
        }
        if text == nil { roles = Set(Role.allCases) }
        if needsStore, !roles.contains(.store) { throw .missing(.store) }
        if !roles.contains(.api), !(needsStore && roles == [.store]) { throw .missing(.api) }
        self.roles = roles
    }

    /// Whether a part is run.
    package func contains(_ role: Role) -> Bool { roles.contains(role) }
}

internal import Objects
internal import ResourceModel

extension LeaderElection {
    /// For candidates whose writes the store refuses once another holds the lease. They take it from
    /// such a holder as soon as its server has ended, since a mistake cannot make two write.
    package struct Fencing: Sendable {
        /// The holder's member and the time of its renewal. An earlier release, which is not fenced,
        /// renews the lease without changing this.
        private static let annotation: String = "keelson.dev/fenced-renewal"

        /// The name of this server's member of the store.
        let member: String
        /// The members whose processes seem to have ended.
        let goneMembers: @Sendable () -> Set<String>

        package init(member: String, goneMembers: @escaping @Sendable () -> Set<String>) {
            self.member = member
            self.goneMembers = goneMembers
        }

        func mark(_ lease: inout JSON) {
            let text: String = Self.mark(of: member, lease)
            lease[as: CoordinationV1.Lease.self].metadata.annotations[Self.annotation] = text
        }

        /// Whether one of these members made the last renewal, and is fenced.
        static func isHeld(_ lease: JSON, byOneOf members: Set<String>) -> Bool {
            members.contains { Resource(lease).annotation(annotation) == mark(of: $0, lease) }
        }

        private static func mark(of member: String, _ lease: JSON) -> String {
            "\(member) \(CoordinationV1.Lease(lease).spec.renewTime ?? "")"
        }
    }
}

/// A request to begin or to finish the rotation of a credential.
package struct Rotation: Sendable {
    /// What still depends on the previous credential.
    package struct Dependents: Sendable {
        let agents: [String]
        let servers: [String]
        /// Until the last token of the previous key expires.
        let tokenSeconds: Int64

        package init(agents: [String] = [], servers: [String] = [], tokenSeconds: Int64 = 0) {
            (self.agents, self.servers, self.tokenSeconds) = (agents, servers, tokenSeconds)
        }
    }

    private let credential: String
    package let finishes: Bool
    private let isForced: Bool

    package init(of credential: String, finishes: Bool, isForced: Bool) {
        (self.credential, self.finishes, self.isForced) = (credential, finishes, isForced)
    }

    package var waitsForDependents: Bool { finishes && !isForced }

    /// Why it must not happen now, with the remedy.
    package func refusal(isRotating: Bool, _ dependents: Dependents) -> String? {
        let command: String = "keelson certificate rotate " + credential
        guard isRotating == finishes else {
            return finishes
                ? "no rotation is under way; start one with: \(command)"
                : "the last rotation is not finished: \(command) --finish"
        }
        guard waitsForDependents else { return nil }
        if !dependents.agents.isEmpty {
            return "these agents have no certificate of the new CA yet: "
                + "\(dependents.agents.prefix(20).joined(separator: ", ")). Wait until they have "
                + "checked in, or use --force and join them again. For a machine that is retired, "
                + "run: keelson node remove NAME"
        }
        if !dependents.servers.isEmpty {
            return "the store members of these servers have no certificate of the new CA yet: "
                + "\(dependents.servers.joined(separator: ", ")). Wait until they run, or use "
                + "--force, remove them and join them again"
        }
        guard dependents.tokenSeconds > 0 else { return nil }
        return
            "pods may use tokens of the previous key for \(dependents.tokenSeconds / 60 + 1) more minutes. "
            + "Wait, or use --force, which cuts them off from the API until their tokens are renewed"
    }
}

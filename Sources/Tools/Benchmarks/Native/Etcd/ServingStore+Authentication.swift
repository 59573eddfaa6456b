import Primitives
import Wire

extension ServingStore {
    /// The rate of each contender with authentication, as a share of its own rate without.
    func measureAuthentication(_ report: inout ComparisonReport) throws {
        let rows: [(kind: WorkloadKind, name: String)] = [WorkloadKind.put, .get]
            .map { (kind: $0, name: "rate with authentication, \($0.name)") }
            .filter { report.wants($0.name) }
        guard !rows.isEmpty else { return }
        var shares: [[Double]] = rows.map { _ in [] }
        var errors: Int = 0
        for contender in contenders {
            var pair: [ServerCluster] = []
            defer { for cluster in pair { cluster.discard() } }
            for name in ["open", "guarded"] {
                let cluster: ServerCluster = try ServerCluster(
                    contender, memberCount: 1, folder: FolderTree(path: "\(folder.path)/\(name)"))
                pair.append(cluster)
                try prepare(cluster)
            }
            pair[1].token = try Self.enableAuthentication(at: pair[1].clientPorts[0])
            for (index, row) in rows.enumerated() {
                let figures: [LoadFigures] = try inTurns(pair) { cluster, seed in
                    try ClosedLoop(cluster, row.kind, clients: clients[0], seed: seed)
                        .run(seconds: seconds, warmUpSeconds: warmUpSeconds)
                }.map(LoadFigures.median)
                errors += figures[0].errors + figures[1].errors
                shares[index].append(ComparisonReport.ratio(.rate, figures[0], figures[1]))
            }
        }
        for (row, shares) in zip(rows, shares) {
            report.add(row.name, shares: shares, goal: .atLeast(.rate, 0.9), hasErrors: errors > 0)
        }
    }

    /// - Returns: the token of a user who is not root, so that its permissions are checked.
    private static func enableAuthentication(at port: Int) throws -> String {
        @discardableResult
        func call(_ method: LoadMethod, _ texts: String...) throws -> ProtobufReader {
            try SingleCall.run(method, at: port) { writer in
                for (index, text) in texts.enumerated() { writer.write(index + 1, text) }
            }
        }
        for name in ["root", "load"] {
            try call(.userAdd, name, "password")
            try call(.roleAdd, name)
            try call(.userGrantRole, name, name)
        }
        try SingleCall.run(.roleGrantPermission, at: port) { writer in
            writer.write(1, "load")
            writer.message(2) { permission in
                let readWrite: UInt64 = 2
                permission.write(1, readWrite)
                permission.write(2, "/registry/")
                permission.write(3, "/registry0")
            }
        }
        try call(.authEnable)
        var response: ProtobufReader = try call(.authenticate, "load", "password")
        while let field = try response.nextField() {
            if field == 2 { return try response.text() }
            try response.skip()
        }
        throw LoadFailure.tooManyErrors(measurement: "authentication", first: "no token")
    }
}

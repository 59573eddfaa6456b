package import APIClient
package import Logging
internal import Planning
internal import Reconciliation
internal import ResourceModel

/// Keeps this server's CA certificate in a ConfigMap that all servers share. Each server has a CA
/// of its own, and a pod may talk to any of them, so `kube-root-ca.crt` is the bundle of all.
package struct ServerCAPublisher: Sendable {
    static let reference: ObjectReference = ObjectReference(
        CoreKinds.configMap, "kube-system", "keelson-server-cas")

    private let client: ObjectClient
    private let key: String
    private let authorities: @Sendable () -> (current: String, retired: [String])
    private let clockwork: Clockwork
    private let log: Logger

    /// - Parameter instance: stays the same when the server restarts or is restored, so that a
    ///   new CA replaces the old one.
    package init(
        _ transport: any APITransport, instance: String,
        authorities: @escaping @Sendable () -> (current: String, retired: [String]),
        clockwork: Clockwork, log: Logger
    ) {
        client = ObjectClient(transport, manager: "keelson-controllers")
        let plain: [Character] = instance.prefix(200).map {
            $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") ? $0 : "-"
        }
        key = String(plain) + ".crt"
        self.authorities = authorities
        self.clockwork = clockwork
        self.log = log
    }

    /// Runs until the task is cancelled.
    package func run() async {
        let informer: Informer = Informer(
            client, CoreKinds.configMap,
            fieldSelector:
                "metadata.namespace=\(Self.reference.namespace),metadata.name=\(Self.reference.name)",
            clockwork: clockwork, log: log)
        await withDiscardingTaskGroup { group in
            group.addTask {
                await informer.run { news in
                    if case .event(.bookmark) = news { return }
                    await keepPublishing()
                }
            }
            var known: (current: String, retired: [String]) = authorities()
            while !Task.isCancelled {
                await clockwork.pause(milliseconds: 5_000)
                let now: (current: String, retired: [String]) = authorities()
                if now != known { await keepPublishing() }
                known = now
            }
        }
    }

    private func keepPublishing() async {
        var isReported: Bool = false
        while !Task.isCancelled {
            do throws(APIFailure) {
                return try await publish()
            } catch {
                if !isReported, error.reason != .alreadyExists, !Task.isCancelled {
                    log.warning(
                        "cannot publish the CA certificate; retrying",
                        metadata: ["reason": "\(error.message)"])
                    isReported = true
                }
                await clockwork.pause(milliseconds: 500)
            }
        }
    }

    private func publish() async throws(APIFailure) {
        let place: ObjectReference = Self.reference
        var address: ObjectClient.Address = ObjectClient.Address(
            place.kind, namespace: place.namespace, name: place.name)
        var data: JSON = .emptyObject
        let (certificate, retired): (String, [String]) = authorities()
        data[key] = .string(certificate)
        do throws(APIFailure) {
            let present: JSON = CoreV1.ConfigMap(try await client.get(address)).data.json
            var patch: JSON = present[key] == data[key] ? .emptyObject : data
            // Those of servers that are gone.
            for entry in present.objectValue?.members ?? []
            where entry.name != key && retired.contains(entry.value.stringValue ?? "") {
                patch[entry.name] = .null
            }
            if patch != .emptyObject { _ = try await client.patch(address, ["data": patch]) }
        } catch {
            guard error.reason == .notFound else { throw error }
            address.name = ""
            _ = try await client.create(
                [
                    "apiVersion": "v1", "kind": "ConfigMap", "data": data,
                    "metadata": [
                        "name": .string(place.name), "namespace": .string(place.namespace),
                    ],
                ], at: address)
        }
    }
}

internal import ClusterAccess
internal import ResourceModel

/// Finds out whether admission works, by creating a pod as a dry run. A webhook that cannot be called
/// refuses every pod, and nothing else shows that until somebody needs one.
enum AdmissionDryRun {
    static func failure(_ session: Session, namespace: String) throws -> String? {
        let pod: JSON = [
            "apiVersion": "v1", "kind": "Pod", "metadata": ["generateName": "keelson-status-"],
            "spec": ["containers": [["name": "trial", "image": "localhost/trial"]]],
        ]
        var request: ClusterClient.Request = ClusterClient.Request(
            "POST", "/api/v1/namespaces/\(namespace)/pods")
        request.query = [("dryRun", "All")]
        request.body = pod.encoded
        do {
            _ = try session.client.json(request)
            return nil
        } catch let failure as APIFailure {
            // A policy, a quota or RBAC that refuses this pod is at work.
            return failure.message.contains("failed calling webhook") ? failure.message : nil
        }
    }
}

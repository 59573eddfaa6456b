internal import Authorization
internal import ResourceModel

extension APIService {
    /// A `file://` model reads a node's files, as a hostPath volume does, so setting one takes the
    /// permission to create pods.
    func checkModelFile(_ object: JSON, old: JSON?, _ call: ResourceCall) async throws(APIFailure) {
        guard call.kind.group == ModelVolume.driver, !call.user.isMaster else { return }
        func source(_ object: JSON?) -> [JSON?] {
            let spec: JSON? = object["spec"]["model"] ?? object["spec"]
            return [spec["uri"], spec["include"]]
        }
        guard source(object) != source(old),
            HostAccess.isNodeFile(source(object)[0].stringValue ?? "")
        else { return }
        let pods: AccessAttributes = AccessAttributes(
            verb: "create", group: "", resource: "pods", namespace: call.address.namespace ?? "")
        guard try await !authorizer.decide(pods, by: call.user).isAllowed else { return }
        throw .forbidden(
            call.kind.groupVersionResource.groupResource,
            object["metadata"]["name"].stringValue ?? "",
            "a file:// URI reads the node's files, which needs permission to create pods in this "
                + "namespace; use pvc://, s3://, hf:// or https://")
    }
}

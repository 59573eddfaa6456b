internal import Runtimes

/// The messages of CRI's `runtime.v1` that the node uses, with the names and numbers of its
/// api.proto. A method has the name of its request without `Request`.
enum CRI {
    typealias Field = ProtobufField
    typealias Message = ProtobufMessage

    /// Any response that we read nothing of.
    struct Empty: ProtobufSchema {}

    struct Int64Value: ProtobufSchema {
        let value: Field<Int64> = 1
    }

    struct UInt64Value: ProtobufSchema {
        let value: Field<Int64> = 1
    }

    struct VersionRequest: ProtobufRequest {
        typealias Response = VersionResponse
    }

    struct VersionResponse: ProtobufSchema {
        let runtimeName: Field<String> = 2
        let runtimeVersion: Field<String> = 3
    }

    struct StatusRequest: ProtobufRequest {
        typealias Response = StatusResponse
        let verbose: Field<Bool> = 1
    }

    struct StatusResponse: ProtobufSchema {
        let status: Field<Message<RuntimeStatus>> = 1
        let info: Field<[String: String]> = 2
        let runtimeHandlers: Field<[Message<RuntimeHandler>]> = 3
        let features: Field<Message<RuntimeFeatures>> = 4
    }

    struct RuntimeFeatures: ProtobufSchema {
        let supplementalGroupsPolicy: Field<Bool> = 1
    }

    struct RuntimeHandler: ProtobufSchema {
        let name: Field<String> = 1
        let features: Field<Message<RuntimeHandlerFeatures>> = 2
    }

    struct RuntimeHandlerFeatures: ProtobufSchema {
        let recursiveReadOnlyMounts: Field<Bool> = 1
        let userNamespaces: Field<Bool> = 2
    }

    struct RuntimeStatus: ProtobufSchema {
        let conditions: Field<[Message<RuntimeCondition>]> = 1
    }

    struct RuntimeCondition: ProtobufSchema {
        let type: Field<String> = 1
        let status: Field<Bool> = 2
        let message: Field<String> = 4
    }

    struct RunPodSandboxRequest: ProtobufRequest {
        typealias Response = RunPodSandboxResponse
        let config: Field<Message<PodSandboxConfig>> = 1
        let runtimeHandler: Field<String> = 2
    }

    struct RunPodSandboxResponse: ProtobufSchema {
        let podSandboxID: Field<String> = 1
    }

    struct StopPodSandboxRequest: ProtobufRequest {
        typealias Response = Empty
        let podSandboxID: Field<String> = 1
    }

    struct RemovePodSandboxRequest: ProtobufRequest {
        typealias Response = Empty
        let podSandboxID: Field<String> = 1
    }

    struct PodSandboxConfig: ProtobufSchema {
        let metadata: Field<Message<PodSandboxMetadata>> = 1
        let hostname: Field<String> = 2
        let logDirectory: Field<String> = 3
        let dnsConfig: Field<Message<DNSConfig>> = 4
        let portMappings: Field<[Message<PortMapping>]> = 5
        let labels: Field<[String: String]> = 6
        let linux: Field<Message<LinuxPodSandboxConfig>> = 8
    }

    struct PodSandboxMetadata: ProtobufSchema {
        let name: Field<String> = 1
        let uid: Field<String> = 2
        let namespace: Field<String> = 3
        let attempt: Field<Int64> = 4
    }

    struct DNSConfig: ProtobufSchema {
        let servers: Field<[String]> = 1
        let searches: Field<[String]> = 2
        let options: Field<[String]> = 3
    }

    /// `Protocol` in the .proto file.
    enum PortProtocol: Int64, ProtobufEnum {
        case tcp, udp, sctp

        static let unrecognized: Self = .tcp
    }

    struct PortMapping: ProtobufSchema {
        let `protocol`: Field<PortProtocol> = 1
        let containerPort: Field<Int64> = 2
        let hostPort: Field<Int64> = 3
        let hostIP: Field<String> = 4
    }

    struct LinuxPodSandboxConfig: ProtobufSchema {
        let cgroupParent: Field<String> = 1
        let securityContext: Field<Message<LinuxSandboxSecurityContext>> = 2
        let sysctls: Field<[String: String]> = 3
        let resources: Field<Message<LinuxContainerResources>> = 5
    }

    struct LinuxSandboxSecurityContext: ProtobufSchema {
        let namespaceOptions: Field<Message<NamespaceOption>> = 1
        let selinuxOptions: Field<Message<SELinuxOption>> = 2
        let privileged: Field<Bool> = 6
        let seccomp: Field<Message<SecurityProfile>> = 9
    }

    enum NamespaceMode: Int64, ProtobufEnum {
        case pod, container, node, target

        static let unrecognized: Self = .pod
    }

    struct NamespaceOption: ProtobufSchema {
        let network: Field<NamespaceMode> = 1
        let pid: Field<NamespaceMode> = 2
        let ipc: Field<NamespaceMode> = 3
        let targetID: Field<String> = 4
        let usernsOptions: Field<Message<UserNamespace>> = 5
    }

    struct UserNamespace: ProtobufSchema {
        let mode: Field<NamespaceMode> = 1
        let uids: Field<[Message<IDMapping>]> = 2
        let gids: Field<[Message<IDMapping>]> = 3
    }

    struct IDMapping: ProtobufSchema {
        let hostID: Field<Int64> = 1
        let length: Field<Int64> = 3
    }

    enum ProfileType: Int64, ProtobufEnum {
        case runtimeDefault, unconfined, localhost

        static let unrecognized: Self = .runtimeDefault
    }

    struct SecurityProfile: ProtobufSchema {
        let profileType: Field<ProfileType> = 1
        let localhostRef: Field<String> = 2
    }

    struct ListPodSandboxRequest: ProtobufRequest {
        typealias Response = ListPodSandboxResponse
        let filter: Field<Message<PodSandboxFilter>> = 1
    }

    struct PodSandboxFilter: ProtobufSchema {
        let id: Field<String> = 1
        let labelSelector: Field<[String: String]> = 3
    }

    struct ListPodSandboxResponse: ProtobufSchema {
        let items: Field<[Message<PodSandbox>]> = 1
    }

    enum PodSandboxState: Int64, ProtobufEnum {
        case ready, notReady

        static let unrecognized: Self = .notReady
    }

    struct PodSandbox: ProtobufSchema {
        let id: Field<String> = 1
        let metadata: Field<Message<PodSandboxMetadata>> = 2
        let state: Field<PodSandboxState> = 3
        let createdAt: Field<Int64> = 4
        let labels: Field<[String: String]> = 5
    }

    struct PodSandboxStatusRequest: ProtobufRequest {
        typealias Response = PodSandboxStatusResponse
        let podSandboxID: Field<String> = 1
        let verbose: Field<Bool> = 2
    }

    struct PodSandboxStatusResponse: ProtobufSchema {
        let status: Field<Message<PodSandboxStatus>> = 1
        let info: Field<[String: String]> = 2
    }

    struct PodSandboxStatus: ProtobufSchema {
        let state: Field<PodSandboxState> = 3
        let network: Field<Message<PodSandboxNetworkStatus>> = 5
        let linux: Field<Message<LinuxPodSandboxStatus>> = 6
        let labels: Field<[String: String]> = 7
    }

    struct PodSandboxNetworkStatus: ProtobufSchema {
        let ip: Field<String> = 1
    }

    struct LinuxPodSandboxStatus: ProtobufSchema {
        let namespaces: Field<Message<Namespace>> = 1
    }

    struct Namespace: ProtobufSchema {
        let options: Field<Message<NamespaceOption>> = 2
    }
}

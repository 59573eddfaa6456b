internal import Runtimes

extension CRI {
    struct CreateContainerRequest: ProtobufRequest {
        typealias Response = CreateContainerResponse
        let podSandboxID: Field<String> = 1
        let config: Field<Message<ContainerConfig>> = 2
        let sandboxConfig: Field<Message<PodSandboxConfig>> = 3
    }

    struct CreateContainerResponse: ProtobufSchema {
        let containerID: Field<String> = 1
    }

    struct ContainerConfig: ProtobufSchema {
        let metadata: Field<Message<ContainerMetadata>> = 1
        let image: Field<Message<ImageSpec>> = 2
        let command: Field<[String]> = 3
        let args: Field<[String]> = 4
        let workingDir: Field<String> = 5
        let envs: Field<[Message<KeyValue>]> = 6
        let mounts: Field<[Message<Mount>]> = 7
        let devices: Field<[Message<Device>]> = 8
        let labels: Field<[String: String]> = 9
        let annotations: Field<[String: String]> = 10
        let logPath: Field<String> = 11
        let stdin: Field<Bool> = 12
        let stdinOnce: Field<Bool> = 13
        let tty: Field<Bool> = 14
        let linux: Field<Message<LinuxContainerConfig>> = 15
        let cdiDevices: Field<[Message<CDIDevice>]> = 17
    }

    struct ContainerMetadata: ProtobufSchema {
        let name: Field<String> = 1
        let attempt: Field<Int64> = 2
    }

    struct KeyValue: ProtobufSchema {
        let key: Field<String> = 1
        let value: Field<String> = 2
    }

    enum MountPropagation: Int64, ProtobufEnum {
        case `private`, hostToContainer, bidirectional

        static let unrecognized: Self = .private
    }

    struct Mount: ProtobufSchema {
        let containerPath: Field<String> = 1
        let hostPath: Field<String> = 2
        let readonly: Field<Bool> = 3
        let selinuxRelabel: Field<Bool> = 4
        let propagation: Field<MountPropagation> = 5
        let uidMappings: Field<[Message<IDMapping>]> = 6
        let gidMappings: Field<[Message<IDMapping>]> = 7
        let recursiveReadOnly: Field<Bool> = 8
        let image: Field<Message<ImageSpec>> = 9
        let imageSubPath: Field<String> = 10
    }

    struct Device: ProtobufSchema {
        let containerPath: Field<String> = 1
        let hostPath: Field<String> = 2
        let permissions: Field<String> = 3
    }

    struct CDIDevice: ProtobufSchema {
        let name: Field<String> = 1
    }

    struct LinuxContainerConfig: ProtobufSchema {
        let resources: Field<Message<LinuxContainerResources>> = 1
        let securityContext: Field<Message<LinuxContainerSecurityContext>> = 2
    }

    struct LinuxContainerResources: ProtobufSchema {
        let cpuPeriod: Field<Int64> = 1
        let cpuQuota: Field<Int64> = 2
        let cpuShares: Field<Int64> = 3
        let memoryLimitInBytes: Field<Int64> = 4
        let oomScoreAdj: Field<Int64> = 5
        let unified: Field<[String: String]> = 9
    }

    struct LinuxContainerSecurityContext: ProtobufSchema {
        let capabilities: Field<Message<Capability>> = 1
        let privileged: Field<Bool> = 2
        let namespaceOptions: Field<Message<NamespaceOption>> = 3
        let selinuxOptions: Field<Message<SELinuxOption>> = 4
        let runAsUser: Field<Message<Int64Value>> = 5
        let runAsUsername: Field<String> = 6
        let readonlyRootfs: Field<Bool> = 7
        let supplementalGroups: Field<ProtobufPacked> = 8
        let noNewPrivs: Field<Bool> = 11
        let runAsGroup: Field<Message<Int64Value>> = 12
        let maskedPaths: Field<[String]> = 13
        let readonlyPaths: Field<[String]> = 14
        let seccomp: Field<Message<SecurityProfile>> = 15
        let apparmor: Field<Message<SecurityProfile>> = 16
        let supplementalGroupsPolicy: Field<SupplementalGroupsPolicy> = 17
    }

    enum SupplementalGroupsPolicy: Int64, ProtobufEnum {
        case merge, strict

        static let unrecognized: Self = .merge
    }

    struct Capability: ProtobufSchema {
        let addCapabilities: Field<[String]> = 1
        let dropCapabilities: Field<[String]> = 2
    }

    struct SELinuxOption: ProtobufSchema {
        let user: Field<String> = 1
        let role: Field<String> = 2
        let type: Field<String> = 3
        let level: Field<String> = 4
    }

    struct StartContainerRequest: ProtobufRequest {
        typealias Response = Empty
        let containerID: Field<String> = 1
    }

    struct UpdateContainerResourcesRequest: ProtobufRequest {
        typealias Response = Empty
        let containerID: Field<String> = 1
        let linux: Field<Message<LinuxContainerResources>> = 2
    }

    struct StopContainerRequest: ProtobufRequest {
        typealias Response = Empty
        let containerID: Field<String> = 1
        let timeout: Field<Int64> = 2
    }

    struct RemoveContainerRequest: ProtobufRequest {
        typealias Response = Empty
        let containerID: Field<String> = 1
    }

    struct ReopenContainerLogRequest: ProtobufRequest {
        typealias Response = Empty
        let containerID: Field<String> = 1
    }

    struct ListContainersRequest: ProtobufRequest {
        typealias Response = ListContainersResponse
        let filter: Field<Message<ContainerFilter>> = 1
    }

    struct ContainerFilter: ProtobufSchema {
        let id: Field<String> = 1
        let podSandboxID: Field<String> = 3
        let labelSelector: Field<[String: String]> = 4
    }

    struct ListContainersResponse: ProtobufSchema {
        let containers: Field<[Message<Container>]> = 1
    }

    enum ContainerState: Int64, ProtobufEnum {
        case created, running, exited, unknown

        static let unrecognized: Self = .unknown
    }

    struct Container: ProtobufSchema {
        let id: Field<String> = 1
        let podSandboxID: Field<String> = 2
        let image: Field<Message<ImageSpec>> = 4
        let imageRef: Field<String> = 5
        let state: Field<ContainerState> = 6
        let labels: Field<[String: String]> = 8
    }

    struct ContainerStatusRequest: ProtobufRequest {
        typealias Response = ContainerStatusResponse
        let containerID: Field<String> = 1
    }

    struct ContainerStatusResponse: ProtobufSchema {
        let status: Field<Message<ContainerStatus>> = 1
    }

    struct ContainerStatus: ProtobufSchema {
        let id: Field<String> = 1
        let metadata: Field<Message<ContainerMetadata>> = 2
        let state: Field<ContainerState> = 3
        let createdAt: Field<Int64> = 4
        let startedAt: Field<Int64> = 5
        let finishedAt: Field<Int64> = 6
        let exitCode: Field<Int64> = 7
        let image: Field<Message<ImageSpec>> = 8
        let imageRef: Field<String> = 9
        let reason: Field<String> = 10
        let message: Field<String> = 11
        let labels: Field<[String: String]> = 12
        let logPath: Field<String> = 15
        let user: Field<Message<ContainerUser>> = 18
    }

    struct ContainerUser: ProtobufSchema {
        let linux: Field<Message<LinuxContainerUser>> = 1
    }

    struct LinuxContainerUser: ProtobufSchema {
        let uid: Field<Int64> = 1
        let gid: Field<Int64> = 2
        let supplementalGroups: Field<ProtobufPacked> = 3
    }

    struct ExecSyncRequest: ProtobufRequest {
        typealias Response = ExecSyncResponse
        let containerID: Field<String> = 1
        let cmd: Field<[String]> = 2
        let timeout: Field<Int64> = 3
    }

    struct ExecSyncResponse: ProtobufSchema {
        let stdout: Field<ProtobufBytes> = 1
        let stderr: Field<ProtobufBytes> = 2
        let exitCode: Field<Int64> = 3
    }

    struct ExecRequest: ProtobufRequest {
        typealias Response = ExecResponse
        let containerID: Field<String> = 1
        let cmd: Field<[String]> = 2
        let tty: Field<Bool> = 3
        let stdin: Field<Bool> = 4
        let stdout: Field<Bool> = 5
        let stderr: Field<Bool> = 6
    }

    struct ExecResponse: ProtobufSchema {
        let url: Field<String> = 1
    }

    struct AttachRequest: ProtobufRequest {
        typealias Response = AttachResponse
        let containerID: Field<String> = 1
        let stdin: Field<Bool> = 2
        let tty: Field<Bool> = 3
        let stdout: Field<Bool> = 4
        let stderr: Field<Bool> = 5
    }

    struct AttachResponse: ProtobufSchema {
        let url: Field<String> = 1
    }

    struct ContainerStatsRequest: ProtobufRequest {
        typealias Response = ContainerStatsResponse
        let containerID: Field<String> = 1
    }

    struct ContainerStatsResponse: ProtobufSchema {
        let stats: Field<Message<ContainerStats>> = 1
    }

    struct ContainerStats: ProtobufSchema {
        let cpu: Field<Message<CpuUsage>> = 2
        let memory: Field<Message<MemoryUsage>> = 3
        let writableLayer: Field<Message<FilesystemUsage>> = 4
    }

    struct CpuUsage: ProtobufSchema {
        let usageCoreNanoSeconds: Field<Message<UInt64Value>> = 2
    }

    struct MemoryUsage: ProtobufSchema {
        let workingSetBytes: Field<Message<UInt64Value>> = 2
    }
}

/// The messages of the kubelet's device plugin API `v1beta1`, with the names and numbers of its
/// api.proto.
enum DevicePluginAPI {
    typealias Field = ProtobufField
    typealias Message = ProtobufMessage

    struct Empty: ProtobufSchema {}

    struct RegisterRequest: ProtobufSchema {
        let version: Field<String> = 1
        let endpoint: Field<String> = 2
        let resourceName: Field<String> = 3
    }

    struct DevicePluginOptions: ProtobufSchema {
        let preStartRequired: Field<Bool> = 1
        let getPreferredAllocationAvailable: Field<Bool> = 2
    }

    struct ListAndWatchResponse: ProtobufSchema {
        let devices: Field<[Message<Device>]> = 1
    }

    struct Device: ProtobufSchema {
        let id: Field<String> = 1
        let health: Field<String> = 2
    }

    struct PreferredAllocationRequest: ProtobufSchema {
        let containerRequests: Field<[Message<ContainerPreferredAllocationRequest>]> = 1
    }

    struct ContainerPreferredAllocationRequest: ProtobufSchema {
        let availableDeviceIDs: Field<[String]> = 1
        let mustIncludeDeviceIDs: Field<[String]> = 2
        let allocationSize: Field<Int64> = 3
    }

    struct PreferredAllocationResponse: ProtobufSchema {
        let containerResponses: Field<[Message<ContainerPreferredAllocationResponse>]> = 1
    }

    struct ContainerPreferredAllocationResponse: ProtobufSchema {
        let deviceIDs: Field<[String]> = 1
    }

    struct AllocateRequest: ProtobufSchema {
        let containerRequests: Field<[Message<ContainerAllocateRequest>]> = 1
    }

    struct ContainerAllocateRequest: ProtobufSchema {
        let devicesIDs: Field<[String]> = 1
    }

    /// Each response is a `ContainerAllocateResponse`, which the node stores as it came.
    struct AllocateResponse: ProtobufSchema {
        let containerResponses: Field<[ProtobufBytes]> = 1
    }

    struct ContainerAllocateResponse: ProtobufSchema {
        let envs: Field<[String: String]> = 1
        let mounts: Field<[Message<Mount>]> = 2
        let devices: Field<[Message<DeviceSpec>]> = 3
        let annotations: Field<[String: String]> = 4
        let cdiDevices: Field<[Message<CDIDevice>]> = 5
    }

    struct Mount: ProtobufSchema {
        let containerPath: Field<String> = 1
        let hostPath: Field<String> = 2
        let readOnly: Field<Bool> = 3
    }

    struct DeviceSpec: ProtobufSchema {
        let containerPath: Field<String> = 1
        let hostPath: Field<String> = 2
        let permissions: Field<String> = 3
    }

    struct CDIDevice: ProtobufSchema {
        let name: Field<String> = 1
    }

    struct PreStartContainerRequest: ProtobufSchema {
        let devicesIDs: Field<[String]> = 1
    }
}

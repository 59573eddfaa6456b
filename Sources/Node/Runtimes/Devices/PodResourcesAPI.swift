/// The messages of the kubelet's pod resources API `v1`, with the names and numbers of its api.proto.
enum PodResourcesAPI {
    typealias Field = ProtobufField
    typealias Message = ProtobufMessage

    struct ListPodResourcesResponse: ProtobufSchema {
        let podResources: Field<[Message<PodResources>]> = 1
    }

    struct GetPodResourcesRequest: ProtobufSchema {
        let podName: Field<String> = 1
        let podNamespace: Field<String> = 2
    }

    struct GetPodResourcesResponse: ProtobufSchema {
        let podResources: Field<Message<PodResources>> = 1
    }

    struct AllocatableResourcesResponse: ProtobufSchema {
        let devices: Field<[Message<ContainerDevices>]> = 1
    }

    struct PodResources: ProtobufSchema {
        let name: Field<String> = 1
        let namespace: Field<String> = 2
        let containers: Field<[Message<ContainerResources>]> = 3
    }

    struct ContainerResources: ProtobufSchema {
        let name: Field<String> = 1
        let devices: Field<[Message<ContainerDevices>]> = 2
    }

    struct ContainerDevices: ProtobufSchema {
        let resourceName: Field<String> = 1
        let deviceIDs: Field<[String]> = 2
    }
}

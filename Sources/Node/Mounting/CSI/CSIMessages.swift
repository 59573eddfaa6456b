internal import Runtimes

/// The messages of CSI's Node service, with the names and numbers of its csi.proto.
enum CSI {
    typealias Field = ProtobufField
    typealias Message = ProtobufMessage

    struct Empty: ProtobufSchema {}

    struct NodeGetInfoRequest: ProtobufRequest {
        typealias Response = NodeGetInfoResponse
    }

    struct NodeGetInfoResponse: ProtobufSchema {
        let nodeID: Field<String> = 1
        let maxVolumesPerNode: Field<Int64> = 2
        let accessibleTopology: Field<Message<Topology>> = 3
    }

    struct Topology: ProtobufSchema {
        let segments: Field<[String: String]> = 1
    }

    struct NodeGetCapabilitiesRequest: ProtobufRequest {
        typealias Response = NodeGetCapabilitiesResponse
    }

    struct NodeGetCapabilitiesResponse: ProtobufSchema {
        let capabilities: Field<[Message<NodeServiceCapability>]> = 1
    }

    struct NodeServiceCapability: ProtobufSchema {
        let rpc: Field<Message<RPC>> = 1
    }

    struct RPC: ProtobufSchema {
        let type: Field<NodeCapability> = 1
    }

    enum NodeCapability: Int64, ProtobufEnum {
        case unknown, stageUnstageVolume, getVolumeStats, expandVolume, volumeCondition
        case singleNodeMultiWriter, volumeMountGroup
        static let unrecognized: NodeCapability = .unknown
    }

    struct VolumeCapability: ProtobufSchema {
        let block: Field<Message<BlockVolume>> = 1
        let mount: Field<Message<MountVolume>> = 2
        let accessMode: Field<Message<AccessMode>> = 3
    }

    struct BlockVolume: ProtobufSchema {}

    struct MountVolume: ProtobufSchema {
        let fsType: Field<String> = 1
        let mountFlags: Field<[String]> = 2
        let volumeMountGroup: Field<String> = 3
    }

    struct AccessMode: ProtobufSchema {
        let mode: Field<Mode> = 1
    }

    enum Mode: Int64, ProtobufEnum {
        case unknown, singleNodeWriter, singleNodeReaderOnly, multiNodeReaderOnly
        case multiNodeSingleWriter, multiNodeMultiWriter, singleNodeSingleWriter
        case singleNodeMultiWriter
        static let unrecognized: Mode = .unknown
    }

    struct NodeStageVolumeRequest: ProtobufRequest {
        typealias Response = Empty
        let volumeID: Field<String> = 1
        let publishContext: Field<[String: String]> = 2
        let stagingTargetPath: Field<String> = 3
        let volumeCapability: Field<Message<VolumeCapability>> = 4
        let secrets: Field<[String: String]> = 5
        let volumeContext: Field<[String: String]> = 6
    }

    struct NodeUnstageVolumeRequest: ProtobufRequest {
        typealias Response = Empty
        let volumeID: Field<String> = 1
        let stagingTargetPath: Field<String> = 2
    }

    struct NodePublishVolumeRequest: ProtobufRequest {
        typealias Response = Empty
        let volumeID: Field<String> = 1
        let publishContext: Field<[String: String]> = 2
        let stagingTargetPath: Field<String> = 3
        let targetPath: Field<String> = 4
        let volumeCapability: Field<Message<VolumeCapability>> = 5
        let readonly: Field<Bool> = 6
        let secrets: Field<[String: String]> = 7
        let volumeContext: Field<[String: String]> = 8
    }

    struct NodeUnpublishVolumeRequest: ProtobufRequest {
        typealias Response = Empty
        let volumeID: Field<String> = 1
        let targetPath: Field<String> = 2
    }

    struct NodeExpandVolumeRequest: ProtobufRequest {
        typealias Response = Empty
        let volumeID: Field<String> = 1
        let volumePath: Field<String> = 2
        let capacityRange: Field<Message<CapacityRange>> = 3
        let stagingTargetPath: Field<String> = 4
        let volumeCapability: Field<Message<VolumeCapability>> = 5
        let secrets: Field<[String: String]> = 6
    }

    struct CapacityRange: ProtobufSchema {
        let requiredBytes: Field<Int64> = 1
    }
}

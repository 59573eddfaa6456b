internal import Runtimes

/// The messages of the kubelet's plugin registration, with the names and numbers of its api.proto.
enum Registration {
    typealias Field = ProtobufField

    struct InfoRequest: ProtobufSchema {}

    struct PluginInfo: ProtobufSchema {
        let type: Field<String> = 1
        let name: Field<String> = 2
        let endpoint: Field<String> = 3
        let supportedVersions: Field<[String]> = 4
    }

    struct RegistrationStatus: ProtobufSchema {
        let pluginRegistered: Field<Bool> = 1
        let error: Field<String> = 2
    }
}

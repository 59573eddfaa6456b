internal import Runtimes

extension CRI {
    struct ImageSpec: ProtobufSchema {
        let image: Field<String> = 1
    }

    struct Image: ProtobufSchema {
        let id: Field<String> = 1
        let repoTags: Field<[String]> = 2
        let repoDigests: Field<[String]> = 3
        let size: Field<Int64> = 4
        let uid: Field<Message<Int64Value>> = 5
        let username: Field<String> = 6
        let pinned: Field<Bool> = 8
    }

    struct ImageStatusRequest: ProtobufRequest {
        typealias Response = ImageStatusResponse
        let image: Field<Message<ImageSpec>> = 1
    }

    struct ImageStatusResponse: ProtobufSchema {
        let image: Field<Message<Image>> = 1
    }

    struct ListImagesRequest: ProtobufRequest {
        typealias Response = ListImagesResponse
    }

    struct ListImagesResponse: ProtobufSchema {
        let images: Field<[Message<Image>]> = 1
    }

    struct PullImageRequest: ProtobufRequest {
        typealias Response = Empty
        let image: Field<Message<ImageSpec>> = 1
        let auth: Field<Message<AuthConfig>> = 2
    }

    struct AuthConfig: ProtobufSchema {
        let username: Field<String> = 1
        let password: Field<String> = 2
        let identityToken: Field<String> = 5
    }

    struct RemoveImageRequest: ProtobufRequest {
        typealias Response = Empty
        let image: Field<Message<ImageSpec>> = 1
    }

    struct ImageFsInfoRequest: ProtobufRequest {
        typealias Response = ImageFsInfoResponse
    }

    struct ImageFsInfoResponse: ProtobufSchema {
        let imageFilesystems: Field<[Message<FilesystemUsage>]> = 1
    }

    struct FilesystemUsage: ProtobufSchema {
        let fsID: Field<Message<FilesystemIdentifier>> = 2
        let usedBytes: Field<Message<UInt64Value>> = 3
    }

    struct FilesystemIdentifier: ProtobufSchema {
        let mountpoint: Field<String> = 1
    }
}

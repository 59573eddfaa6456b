package import PodModel
package import Runtimes

extension CRIClient {
    /// The image of a name or ID; nil if it is not on the node.
    package func image(_ name: String) async throws(RuntimeFailure) -> ImageRecord? {
        let response: ProtobufMessage<CRI.ImageStatusResponse> = try await call(
            CRI.ImageStatusRequest.self
        ) { $0.image.image = name }
        return response.has(\.image) ? Self.record(response.image) : nil
    }

    package func allImages(timeout: Duration? = nil) async throws(RuntimeFailure) -> [ImageRecord] {
        try await call(CRI.ListImagesRequest.self, timeout: timeout ?? Self.timeout).images.map(
            Self.record)
    }

    /// Has no time limit: images may be huge. The image is not durable yet: see `ImageLibrary`.
    package func pull(_ name: String, credential: RegistryCredential?) async throws(RuntimeFailure)
    {
        try await call(CRI.PullImageRequest.self, timeout: nil) {
            $0.image.image = name
            guard let credential else { return }
            $0.auth.username = credential.userName
            $0.auth.password = credential.password
            $0.auth.identityToken = credential.identityToken
        }
    }

    /// Removes an image with all its names.
    package func removeImage(_ name: String) async throws(RuntimeFailure) {
        try await call(CRI.RemoveImageRequest.self) { $0.image.image = name }
    }

    /// The IDs and digests of the images that containers were made from.
    package func imagesInUse() async throws(RuntimeFailure) -> Set<String> {
        Set(
            try await call(CRI.ListContainersRequest.self).containers
                .flatMap { container -> [String] in
                    let mounted: String = container.labels[CRIRequests.imageVolumesLabel] ?? ""
                    return [container.image.image, container.imageRef]
                        + mounted.split(separator: ",").map(String.init)
                })
    }

    /// The snapshotter's directory, on the file system that holds the images.
    func imageDirectory() async throws(RuntimeFailure) -> String {
        try await call(CRI.ImageFsInfoRequest.self).imageFilesystems.first?.fsID.mountpoint ?? ""
    }

    private static func record(_ image: ProtobufMessage<CRI.Image>) -> ImageRecord {
        var record: ImageRecord = ImageRecord(id: image.id)
        record.tags = image.repoTags
        record.digests = image.repoDigests
        record.sizeBytes = image.size
        record.user = image.has(\.uid) ? image.uid.value : nil
        record.userName = image.username
        // containerd 1.6 does not pin its sandbox image.
        record.isPinned = image.pinned || record.tags.contains(PauseImage.name)
        return record
    }
}

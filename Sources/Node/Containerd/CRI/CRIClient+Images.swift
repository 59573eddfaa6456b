package import PodModel
package import Runtimes
internal import Wire

extension CRIClient: ImageStore {
    package func image(_ name: String) async throws(RuntimeFailure) -> ImageRecord? {
        let response: CRIMessage = try await call("ImageStatus") {
            $0.message(1) { $0.write(1, name) }
        }
        return response.has(1) ? Self.record(response.message(1)) : nil
    }

    package func allImages() async throws(RuntimeFailure) -> [ImageRecord] {
        try await call("ListImages").messages(1).map(Self.record)
    }

    /// Has no time limit: images may be huge.
    package func pull(_ name: String, credential: RegistryCredential?) async throws(RuntimeFailure)
    {
        try await call("PullImage", timeout: nil) {
            $0.message(1) { $0.write(1, name) }
            guard let credential else { return }
            $0.message(2) {
                $0.write(1, credential.userName)
                $0.write(2, credential.password)
                $0.write(5, credential.identityToken)
            }
        }
    }

    /// Removes an image with all its names.
    package func removeImage(_ name: String) async throws(RuntimeFailure) {
        try await call("RemoveImage") { $0.message(1) { $0.write(1, name) } }
    }

    /// The IDs and digests of the images that containers were made from.
    package func imagesInUse() async throws(RuntimeFailure) -> Set<String> {
        Set(
            try await call("ListContainers").messages(1)
                .flatMap { [$0.message(4).text(1), $0.text(5)] })
    }

    /// A directory on the file system that holds the images.
    func imageDirectory() async throws(RuntimeFailure) -> String {
        try await call("ImageFsInfo").message(1).message(2).text(1)
    }

    private static func record(_ image: CRIMessage) -> ImageRecord {
        var record: ImageRecord = ImageRecord(id: image.text(1))
        record.tags = image.texts(2)
        record.digests = image.texts(3)
        record.sizeBytes = image.number(4)
        record.user = image.has(5) ? image.message(5).number(1) : nil
        record.userName = image.text(6)
        // containerd 1.6 does not pin its sandbox image.
        record.isPinned = image.number(8) != 0 || record.tags.contains(PauseImage.name)
        return record
    }
}

internal import APIClient
internal import Planning
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// How far the image of a container's next start is.
enum ImagePull {
    case running
    case done
    /// `ErrImagePull` turns into `ImagePullBackOff` at the time.
    case failed(reason: String, backOffAt: Duration)
}

/// Images that are to be there before a container. Pulls run beside the worker, which goes on
/// to look after the pod and its deletion.
extension PodWorker {
    /// The image for a container's next start; nil while it is pulled or cannot be had, which the
    /// container's status then says.
    func image(
        of container: JSON, in store: any ImageStore, _ group: inout DiscardingTaskGroup
    ) async throws(RuntimeFailure) -> ImageRecord? {
        let name: String = container["name"].stringValue ?? ""
        let given: String = container["image"].stringValue ?? ""
        let quoted: String = GoText.quoted(given)
        guard let reference = ImageReference(given) else {
            await refused(
                name, "InvalidImageName", "invalid image name \(quoted): invalid reference format")
            return nil
        }
        var isPulled: Bool = false
        switch pulls[name] {
        case .running: return nil
        case .done: isPulled = true
        case .failed, nil: break
        }
        pulls[name] = nil
        let policy: PullPolicy = PullPolicy(of: container, reference)
        if let present = try await store.image(reference.description) {
            if isPulled { return present }
            if policy != .always {
                await tell(
                    .normal, "Pulled", "Container image \(quoted) already present on machine")
                return present
            }
        }
        guard policy != .never else {
            await refused(
                name, "ErrImageNeverPull",
                "Container image \(quoted) is not present with pull policy of Never")
            return nil
        }
        pulls[name] = .running
        group.addTask { await self.pull(given, reference, for: name, from: store) }
        return nil
    }

    private func pull(
        _ given: String, _ reference: ImageReference, for name: String, from store: any ImageStore
    ) async {
        defer { wake() }
        let quoted: String = GoText.quoted(given)
        await tell(.normal, "Pulling", "Pulling image \(quoted)")
        let began: Duration = now
        var reason: String = ""
        do throws(APIFailure) {
            let logins: [RegistryCredential] = try await credentials(for: reference)
            for login in logins.isEmpty ? [nil] : logins.map(Optional.some) {
                do throws(RuntimeFailure) {
                    try await store.pull(reference.description, credential: login)
                } catch {
                    // The registry is not to blame, and is asked again as soon as can be.
                    if case .unavailable = error {
                        pulls[name] = nil
                        return
                    }
                    if error == .cancelled {
                        pulls[name] = nil
                        return
                    }
                    reason = error.description
                    continue
                }
                pulls[name] = .done
                pullFailures[name] = nil
                let time: Int64 = (now - began).milliseconds
                return await tell(
                    .normal, "Pulled", "Successfully pulled image \(quoted) in \(time)ms")
            }
        } catch {
            reason = "cannot read the image pull secrets: \(error.message)"
        }
        // An imported image has no registry; `nginx` without a tag would never start from one.
        if let present = try? await store.image(reference.description), present.digests.isEmpty {
            pulls[name] = .done
            let message: String =
                "Failed to pull image \(quoted), using the imported one: \(reason)"
            return await tell(.warning, "Failed", message)
        }
        let failures: Int = pullFailures[name, default: 0]
        pullFailures[name] = failures + 1
        let wait: Duration = min(pace.bound, pace.base * (1 << min(failures, 16)))
        refusedUntil[name] = now + wait
        pulls[name] = .failed(reason: reason, backOffAt: now + pace.base / 2)
        waiting[name] = ("ErrImagePull", reason)
        await tell(.warning, "Failed", "Failed to pull image \(quoted): \(reason)")
    }

    /// Turns `ErrImagePull` into `ImagePullBackOff` when its time has come, and gives a container
    /// whose image was changed a fresh start.
    func tendPulls() async {
        for container in PodContainers.all(of: pod) {
            let name: String = container["name"].stringValue ?? ""
            let image: String = container["image"].stringValue ?? ""
            if let before = wantedImages.updateValue(image, forKey: name), before != image {
                (refusedUntil[name], pullFailures[name], backOffs[name]) = (nil, nil, nil)
            }
            guard case .failed(let reason, let backOffAt) = pulls[name],
                waiting[name]?.reason == "ErrImagePull"
            else { continue }
            guard backOffAt <= now else {
                lookAgain(inMilliseconds: (backOffAt - now).milliseconds)
                continue
            }
            let message: String = "Back-off pulling image \(GoText.quoted(image))"
            waiting[name] = ("ImagePullBackOff", "\(message): ErrImagePull: \(reason)")
            await tell(.normal, "BackOff", message)
        }
    }

    /// From the pod's `imagePullSecrets`, or without any from its ServiceAccount's.
    private func credentials(
        for image: ImageReference
    ) async throws(APIFailure) -> [RegistryCredential] {
        var references: [JSON] = pod.value(at: "spec.imagePullSecrets").arrayValue ?? []
        if references.isEmpty {
            let account: JSON? = try await object(
                "ServiceAccount", InClusterAccess.accountName(of: pod))
            references = account["imagePullSecrets"].arrayValue ?? []
        }
        var logins: [RegistryCredential] = []
        for name in references.compactMap({ $0["name"].stringValue }) where !name.isEmpty {
            guard let secret = try await object("Secret", name) else {
                await warnOnce(
                    "FailedToRetrieveImagePullSecret",
                    "Unable to retrieve some image pull secrets (\(name)); attempting to pull the "
                        + "image may not succeed.")
                continue
            }
            logins += RegistryCredential.all(in: secret, for: image)
        }
        return logins
    }
}

package import ResourceModel

/// The NVIDIA GPUs that a ModelDeployment asks for: whole ones, or MIG slices.
package struct GPURequest: Sendable, Equatable {
    package static let prefix: String = "nvidia.com/"
    package static let whole: String = prefix + "gpu"
    package static let runtimeClass: String = "nvidia"

    package let resource: String
    package let count: Int

    /// From a container's resources.
    package init?(_ resources: JSON?) {
        for limit in resources["limits"].objectValue?.members ?? []
        where limit.name.hasPrefix(Self.whole) || limit.name.hasPrefix(Self.prefix + "mig-") {
            guard let count = Int(limit.value.stringValue ?? limit.value.encodedText), count > 0
            else { continue }
            (resource, self.count) = (limit.name, count)
            return
        }
        return nil
    }

    /// From a number, or a MIG profile such as `1g.10gb`.
    package init?(flag: String) {
        let profile: Substring = flag.trimmingPrefix(Self.prefix).trimmingPrefix("mig-")
        if let count = Int(flag), count >= 0 {
            (resource, self.count) = (Self.whole, count)
        } else if profile.first?.isNumber == true, profile.contains("g."), profile.contains("gb") {
            (resource, count) = (Self.prefix + "mig-" + profile.replacing("+", with: "."), 1)
        } else {
            return nil
        }
    }
}

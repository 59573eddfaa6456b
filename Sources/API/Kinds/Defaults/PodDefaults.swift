internal import Objects
package import ResourceModel

// What Kubernetes fills into pods beyond the defaults of single fields.

extension JSON {
    /// Defaults of the pod template of a workload.
    mutating func setTemplateDefaults() {
        self["spec"]?["template"]?["spec"]?.setPodSpecDefaults()
    }

    /// Defaults of a pod specification.
    mutating func setPodSpecDefaults() {
        setContainerDefaults()
        if self["securityContext"] == nil { self["securityContext"] = [:] }
        self["volumes"]?.withItems { volumes in
            for index in volumes.indices where volumes[index].objectValue?.count == 1 {
                volumes[index]["emptyDir"] = [:]
            }
        }
        // One is the older name of the other.
        if let account = self["serviceAccountName"] {
            self["serviceAccount"] = account
        } else if let account = self["serviceAccount"] {
            self["serviceAccountName"] = account
        }
    }

    /// Defaults that a pod gets, and the template of a workload does not.
    mutating func setPodDefaults() {
        setDefault(true, at: "enableServiceLinks")
        if self["hostNetwork"] == true { setHostPorts() }
        setRequestsFromLimits()
        if self["terminationGracePeriodSeconds"].integerValue ?? 0 < 0 {
            self["terminationGracePeriodSeconds"] = 1
        }
    }

    /// Defaults of all containers of a specification.
    package mutating func setContainerDefaults() {
        for list in ["initContainers", "containers", "ephemeralContainers"] {
            self[list]?.withItems { containers in
                for index in containers.indices { containers[index].setImagePullPolicy() }
            }
        }
    }

    /// Images that are not fixed to a version are fetched anew.
    private mutating func setImagePullPolicy() {
        guard self["imagePullPolicy"].isUnset, let image = self["image"].stringValue else { return }
        let name = image.split(separator: "/").last ?? ""
        let isLatest = !image.contains("@") && (!name.contains(":") || name.hasSuffix(":latest"))
        self["imagePullPolicy"] = isLatest ? "Always" : "IfNotPresent"
    }

    /// On the node's network a port is the node's port.
    private mutating func setHostPorts() {
        for list in ["initContainers", "containers"] {
            self[list]?.withItems { containers in
                for index in containers.indices {
                    containers[index]["ports"]?.withItems { ports in
                        for index in ports.indices where ports[index]["hostPort"].isUnset {
                            ports[index]["hostPort"] = ports[index]["containerPort"]
                        }
                    }
                }
            }
        }
    }

    /// What a container of a pod is limited to is what it asks for, unless it says otherwise.
    private mutating func setRequestsFromLimits() {
        for list in ["initContainers", "containers"] {
            self[list]?.withItems { containers in
                for index in containers.indices {
                    let limits = containers[index]["resources"]["limits"].objectValue?.members ?? []
                    for limit in limits
                    where containers[index]["resources"]["requests"][limit.name] == nil {
                        containers[index]["resources"]["requests"][limit.name] = limit.value
                    }
                }
            }
        }
    }

    /// Completes pod-level resources. With a limit for any resource, missing requests are those of
    /// the containers together, or else the limit.
    mutating func setPodLevelResourceDefaults() {
        let spec: PodSpec = PodSpec(self)
        guard spec.hasPodLevelResources else { return }
        var (requests, limits) = (spec.podLevelRequests, spec.podLevelLimits)
        for (name, amount) in spec.containerLimits.sorted
        where name.hasPrefix("hugepages-") && limits[name] == nil && requests[name] == nil {
            limits[name] = amount
            self["resources"]["limits"][name] = .string(amount.description)
        }
        guard !limits.isEmpty else { return }
        let shared = spec.containerRequests.sorted.filter { ["cpu", "memory"].contains($0.key) }
        for (name, amount) in shared + limits.sorted where requests[name] == nil {
            requests[name] = amount
            self["resources"]["requests"][name] = .string(amount.description)
        }
    }
}

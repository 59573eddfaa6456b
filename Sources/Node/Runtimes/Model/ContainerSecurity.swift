internal import Glibc
internal import Objects
package import PodModel
internal import Primitives
package import ResourceModel

/// A container's securityContext over its pod's, apart from user and group.
package struct ContainerSecurity: Sendable, Equatable {
    /// Linux capabilities without `CAP_`, in the order of their numbers.
    private static let capabilityNames: [Substring] = """
        CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE
        NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO
        SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME
        SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG
        WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE
        """.split(whereSeparator: \.isWhitespace)

    /// With the pod's fsGroup.
    package var supplementalGroups: [Int64] = []
    /// Whether the groups that the image gives its user are left out.
    package var hasStrictGroups: Bool = false
    package var addedCapabilities: [String] = []
    package var droppedCapabilities: [String] = []
    package var isPrivileged: Bool = false
    package var hasNoNewPrivileges: Bool = false
    package var hasReadOnlyRoot: Bool = false
    package var hasUnmaskedProc: Bool = false
    package var seccomp: SecurityProfile?
    package var appArmor: SecurityProfile?
    /// User, role, type and level; empty if none is given.
    package var seLinux: [String] = []

    package init() {}

    package init(_ container: JSON, of pod: JSON) throws(ConfigurationFailure) {
        let own: CoreV1.SecurityContext? = Container(container).securityContext
        let shared: CoreV1.PodSecurityContext? = Pod(pod).spec.securityContext
        supplementalGroups = shared?.supplementalGroups.map { Int64($0) } ?? []
        if let group = shared?.fsGroup { supplementalGroups.append(Int64(group)) }
        hasStrictGroups = shared?.supplementalGroupsPolicy == "Strict"
        addedCapabilities = try Self.capabilities(own?.capabilities?.add ?? [])
        droppedCapabilities = try Self.capabilities(own?.capabilities?.drop ?? [])
        isPrivileged = own?.privileged == true
        hasNoNewPrivileges = own?.allowPrivilegeEscalation == false
        hasReadOnlyRoot = own?.readOnlyRootFilesystem == true
        hasUnmaskedProc = own?.procMount == "Unmasked"
        seccomp = try SecurityProfile((own?.seccompProfile ?? shared?.seccompProfile)?.json)
        appArmor = try SecurityProfile((own?.appArmorProfile ?? shared?.appArmorProfile)?.json)
        seLinux = PodIsolation.seLinuxLabel(own?.seLinuxOptions ?? shared?.seLinuxOptions)
    }

    /// Engines skip a name that they do not know, which would leave a misspelt drop undone.
    private static func capabilities(_ list: [String]) throws(ConfigurationFailure) -> [String] {
        var names: [String] = []
        for given in list {
            let name: Substring = given.uppercased().trimmingPrefix("CAP_")
            guard name == "ALL" || capabilityNames.contains(name) else {
                throw ConfigurationFailure("unknown capability \(GoText.quoted(given))")
            }
            names.append(String(name))
        }
        return names
    }

    /// The capabilities that a host process loses: `add` takes exceptions from `drop: [ALL]`.
    var droppedCapabilityMask: UInt64 {
        func mask(_ names: [String]) -> UInt64 {
            names.compactMap { Self.capabilityNames.firstIndex(of: $0[...]) }
                .reduce(0) { $0 | 1 << UInt64($1) }
        }
        let named: UInt64 = mask(droppedCapabilities)
        return droppedCapabilities.contains("ALL") ? ~mask(addedCapabilities) | named : named
    }
}

/// A seccomp or AppArmor profile.
package enum SecurityProfile: Sendable, Equatable {
    case runtimeDefault
    case unconfined
    case localhost(String)

    init?(_ profile: JSON?) throws(ConfigurationFailure) {
        switch profile["type"].stringValue {
        case nil: return nil
        case "RuntimeDefault": self = .runtimeDefault
        case "Unconfined": self = .unconfined
        case "Localhost":
            let name: String = profile["localhostProfile"].stringValue ?? ""
            guard !name.isEmpty, !BytePath(name).hasDotDot else {
                throw ConfigurationFailure("invalid localhostProfile \(GoText.quoted(name))")
            }
            self = .localhost(name)
        case let type?: throw ConfigurationFailure("unknown profile type \(GoText.quoted(type))")
        }
    }
}

extension ContainerSpec {
    /// Refuses a container with `runAsNonRoot` that would run as root, in the kubelet's words.
    func checkNonRoot(_ image: ImageRecord?) throws(ConfigurationFailure) {
        if let user {
            if user == 0 {
                throw ConfigurationFailure("container's runAsUser breaks non-root policy")
            }
        } else if let image {
            if !image.userName.isEmpty {
                throw ConfigurationFailure(
                    "container has runAsNonRoot and image has non-numeric user "
                        + "(\(image.userName)), cannot verify user is non-root")
            }
            if image.user ?? 0 == 0 {
                throw ConfigurationFailure("container has runAsNonRoot and image will run as root")
            }
        } else if geteuid() == 0 {
            throw ConfigurationFailure(
                "container has runAsNonRoot and would run as root, like the server: set runAsUser")
        }
    }
}

internal import FoundationEssentials
internal import HostNetwork
internal import HostSystem
internal import MachineChecks
internal import ServiceModel
internal import ServiceRules

/// What is unusual about this machine, and how a node adapts to it.
enum MachineNotes {
    static func all() -> [String] {
        [
            hostName, address, proxy, certificates, programs, escapes(of: .containerd),
            escapes(of: .runc),
        ].compactMap { $0 }
    }

    private static var hostName: String? {
        let host: String = ProcessInfo.processInfo.hostName
        guard !NodeName.isValid(host.lowercased()) else { return nil }
        return "the host name \(host) is no valid Node name: a new node is named "
            + "\(NodeName.ofHost(host)), unless --node-name gives another"
    }

    private static var address: String? {
        let translated: IPv4Address = HostListings.virtualMachineAddress
        let listing: String? = try? HostCommand.run(["ip", "-4", "-o", "address", "show"])
        guard listing?.contains(" inet \(translated)/") == true,
            let chosen = PodNetworkHost.nodeAddress()
        else { return nil }
        let start: String = "every virtual machine behind this NAT has the address \(translated): "
        return chosen == translated
            ? start + "a cluster of several needs a network that they share"
            : start + "the node uses \(chosen), unless --node-ip gives another"
    }

    private static var proxy: String? {
        ["HTTPS_PROXY", "https_proxy"].first { Standard.variable($0)?.isEmpty == false }.map {
            "\($0) is set here, but the systemd units read it from /etc/default/keelson-server "
                + "or keelson-agent, where keelson up --service --env \($0) saves it. List registries and servers of your own network in NO_PROXY"
        }
    }

    private static var certificates: String? {
        guard Distribution.certificateFile == nil, Standard.variable("SSL_CERT_FILE") == nil
        else { return nil }
        return "this machine has no CA certificates, which pulls and downloads over HTTPS need: "
            + "install the package ca-certificates, or set SSL_CERT_FILE"
    }

    private static func escapes(of package: NodePackage) -> String? {
        guard let path = Spawn.find(package.name), let version = package.version(of: path) else {
            return nil
        }
        // Each fails for a program that is not in a package of its kind.
        let owner: Substring? =
            (try? HostCommand.run([
                "dpkg-query", "-S", URL(filePath: path).resolvingSymlinksInPath().path,
            ]))?.prefix { $0 != ":" }
        let changelog: String? = try? HostCommand.run(
            owner.map { ["gzip", "-dc", "/usr/share/doc/\($0)/changelog.Debian.gz"] } ?? [
                "rpm", "-qf", "--changelog", path,
            ])
        let open: [String] = ContainerEscapeAdvisory.unfixed(
            in: package.name, version: version, changelog: changelog ?? "")
        guard !open.isEmpty else { return nil }
        return
            "warning: \(package.name) \(version.map(String.init).joined(separator: ".")) has known container escapes "
            + "(\(open.joined(separator: ", "))), and \(changelog == nil ? "no package changelog shows a" : "its package's changelog names no") fix. "
            + "Upgrade it, or install the newest archive of Keelson, which brings its own"
    }

    private static var programs: String? {
        let names: [String] = NodePackage.all.filter { Distribution.programs(of: $0) != nil }
            .map(\.name)
        guard !names.isEmpty else { return nil }
        return "the archive's programs stand in for those that are missing or too old: "
            + names.joined(separator: ", ")
    }
}

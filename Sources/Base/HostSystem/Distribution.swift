internal import Glibc
internal import Primitives
internal import Synchronization

/// What the relocatable archive has beside the binary (docs/reference/PACKAGE.md).
///
/// SAFETY: the C library copies the strings that it is given.
package enum Distribution {
    /// `lib/keelson` beside the binary's `bin`; nil for a binary on the system's libraries.
    package static let directory: String? = {
        guard let program = HostFiles.link("/proc/self/exe") else { return nil }
        let path: String = BytePath(BytePath(program).directory).directory + "/lib/keelson"
        return HostFiles.status(path + "/ld.so") == nil ? nil : path
    }()

    /// Where the archive's node programs find their loader and libraries. A path relative to the
    /// program would not do: runc runs a copy of itself from memory.
    private static let libraryLink: String = "/run/keelson/lib"
    /// Of Debian and Alpine, Red Hat, SUSE, and LibreSSL.
    private static let certificateFiles: [String] = [
        "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/ca-bundle.pem",
        "/etc/ssl/cert.pem",
    ]
    /// By package, whether the archive's replaces the machine's.
    private static let choices: Mutex<[String: Bool]> = Mutex([:])

    /// The machine's CA certificates; nil if it has none.
    package static var certificateFile: String? {
        certificateFiles.first { HostFiles.status($0) != nil }
    }

    /// Leads the archive's libraries, which know only Debian's paths, to the machine's CA
    /// certificates and time zones, or else to the archive's. Call it before any thread starts.
    package static func prepareEnvironment() {
        guard let directory else { return }
        unsafe setenv("SSL_CERT_FILE", certificateFile ?? directory + "/ca-certificates.crt", 0)
        if !HostFiles.isFolder("/usr/share/zoneinfo") {
            unsafe setenv("TZDIR", directory + "/zoneinfo", 0)
        }
    }

    /// The directory of a package's programs in the archive, if the machine's are missing or too
    /// old. The first call for a package runs the machine's program.
    package static func programs(of package: NodePackage) -> String? {
        guard let path = programs(named: package.name) else { return nil }
        let isChosen: Bool = choices.withLock { choices in
            let choice: Bool = choices[package.name] ?? !package.isOnMachine
            choices[package.name] = choice
            return choice
        }
        return isChosen ? path : nil
    }

    /// Nil without root, who alone can make the link that they need.
    package static func programs(named name: String) -> String? {
        guard let directory, geteuid() == 0 else { return nil }
        let path: String = directory + "/programs/" + name
        guard HostFiles.isFolder(path) else { return nil }
        if !HostFiles.isFolder(libraryLink) { linkLibraries() }
        return path
    }

    /// Runs the archive's program through its loader, which needs no root; nil if there is none.
    package static func command(of package: NodePackage) -> [String]? {
        guard let directory,
            case let path = "\(directory)/programs/\(package.name)/\(package.programs[0])",
            HostFiles.status(path) != nil
        else { return nil }
        return [directory + "/ld.so", "--library-path", directory, "--inhibit-rpath", "", path]
    }

    /// A node calls it at its start: the link may lead to another copy, which may be deleted.
    package static func linkLibraries() {
        guard let directory, geteuid() == 0, HostFiles.link(libraryLink) != directory else {
            return
        }
        let draft: String = "\(libraryLink).\(getpid())"
        // Without the link the programs do not start, which is reported.
        try? HostFiles.makeFolder(BytePath(libraryLink).directory)
        try? HostFiles.makeLink(draft, to: directory)
        try? HostFiles.rename(draft, to: libraryLink)
    }
}

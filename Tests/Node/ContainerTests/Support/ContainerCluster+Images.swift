import Foundation

/// Registries, and images made from the programs of Debian packages.
extension ContainerCluster {
    /// - Parameter more: further lines of its configuration, after `http.addr`.
    func startRegistry(port: Int, more: String = "") throws {
        try write(
            """
            version: 0.1
            log: {level: error, accesslog: {disabled: true}}
            storage: {filesystem: {rootdirectory: \(directory)/registry}}
            http:
              addr: 127.0.0.1:\(port)
            \(more)
            """, to: "registry-\(port).yml")
        try background(
            ["docker-registry", "serve", "\(directory)/registry-\(port).yml"], log: "registry.log")
        try until("the registry") { try Shell.run(inside("ss", "-Hltn")).contains(":\(port) ") }
    }

    /// Makes an image of busybox and returns its name for skopeo.
    /// - Parameters:
    ///   - programs: programs and directories of this machine to add, with their libraries.
    ///   - configuration: flags of `umoci config`.
    func busybox(
        _ tag: String = "busybox", programs: [String] = [],
        configuration: [String] = ["--config.cmd=sh"]
    ) throws -> String {
        let recipe = """
            set -e; cd "$1"; tag=$2; root=$1/root-$2; shift 2
            mkdir -p "$root/bin" "$root/etc" "$root/tmp"; chmod 1777 "$root/tmp"
            cp /bin/busybox "$root/bin/"
            for name in $(busybox --list); do [ $name = busybox ] || ln -s busybox "$root/bin/$name"; done
            printf 'root:x:0:0::/:/bin/sh\\nwww:x:33:33::/:/bin/sh\\n' > "$root/etc/passwd"
            for path in "$@"; do
                cp -rL --parents "$path" "$root"
                find -L "$path" -type f \\( -perm -u+x -o -name '*.so' \\) -exec ldd {} + 2>/dev/null |
                    grep -o '/[^ ]*\\.so[^ :]* (' | tr -d ' (' | sort -u | xargs -r cp -L --parents -t "$root"
            done
            [ -d oci ] || umoci init --layout oci
            umoci new --image "oci:$tag"; umoci insert --image "oci:$tag" "$root" /
            """
        try Shell.run(["sh", "-c", recipe, "sh", directory, tag] + programs)
        try Shell.run(
            [
                "umoci", "config", "--image", "\(directory)/oci:\(tag)",
                "--config.env=PATH=/bin:/usr/bin:/usr/sbin",
            ]
                + configuration)
        return "oci:\(directory)/oci:\(tag)"
    }

    /// Puts an image where docker.io has `library/NAME`.
    func push(_ image: String, as name: String) throws {
        try copy(image, to: "docker://\(Self.mirror)/library/\(name)")
    }

    func copy(_ image: String, to destination: String) throws {
        try Shell.run(
            inside(
                "skopeo", "--insecure-policy", "copy", "-q", "--dest-tls-verify=false", image,
                destination))
    }
}

internal import Kinds
internal import Objects
package import ResourceModel

/// `spec.pythonPackages` of a runtime. A container without an image installs them in a virtual
/// environment of its node, once for all pods, and then becomes its own command. The installation so has
/// the pod's user, limits and log, and needs no power of the node.
package enum PythonEnvironment {
    /// The node's `directory` for environments, and the `variables` that lead pip to its index, as JSON.
    package static let variable: String = "KEELSON_PYTHON"
    /// The beginnings of the names of those variables.
    package static let pipVariables: [String] = [
        "PIP_", "UV_", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "SSL_CERT_", "REQUESTS_CA_BUNDLE",
    ]
    private static let marker: String = "# Installs the runtime's pythonPackages.\n"

    package static func command(installing packages: [JSON], before own: [JSON]) -> [JSON] {
        ["python3", "-c", .string(marker + script), .string(JSON.array(packages).encodedText)] + own
    }

    /// Whether a container of a pod has such a command.
    package static func isUsed(by container: JSON) -> Bool {
        Container(container).image == "host"
            && Container(container).command.dropFirst(2).first?.hasPrefix(marker) == true
    }

    /// What such a container installs.
    static func packages(of container: Container) -> [String] {
        // What is no JSON installs nothing.
        let list: JSON? = try? JSON(parsing: container.command.dropFirst(3).first ?? "")
        return (list.arrayValue ?? []).compactMap(\.stringValue)
    }

    /// A process that uses an environment holds a shared lock on `NAME.use`, across its exec.
    private static let script: String = """
        import fcntl, glob, hashlib, json, os, shutil, subprocess, sys, time
        node = json.loads(os.environ.pop("\(variable)", "{}"))
        root = node.get("directory") or os.path.expanduser("~/.cache/keelson/python")
        packages = json.loads(sys.argv[1])
        home = root + "/" + hashlib.sha256(repr((sorted(packages), sys.version_info[:2])).encode()).hexdigest()[:24]
        os.makedirs(root, exist_ok=True)

        def lock(path, mode):
            file = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)
            fcntl.flock(file, mode)
            return file

        def install(python):
            shutil.rmtree(home, ignore_errors=True)
            print("installing", *packages, "with", python, flush=True)
            variables = dict(os.environ, **node.get("variables", {}))
            pip = [home + "/bin/python", "-m", "pip", "install", "--quiet", "--no-compile", "--no-cache-dir"]
            return all(subprocess.call(step, env=variables) == 0 for step in ([python, "-m", "venv", home], pip + packages))

        use = lock(home + ".use", fcntl.LOCK_SH)
        os.set_inheritable(use, True)
        os.utime(use)
        turn = lock(home + ".install", fcntl.LOCK_EX)
        if not os.path.exists(home + "/complete"):
            for old in glob.glob(glob.escape(root) + "/*.use"):
                try:
                    if time.time() - os.path.getmtime(old) > 30 * 86400:
                        unused = lock(old, fcntl.LOCK_EX | fcntl.LOCK_NB)
                        if os.path.exists(old[:-4] + "/complete"):
                            os.remove(old[:-4] + "/complete")
                        shutil.rmtree(old[:-4], ignore_errors=True)
                        os.close(unused)
                except BlockingIOError:
                    pass
            # A package may not support the newest Python yet.
            found = filter(None, map(shutil.which, ["python3", "python3.12", "python3.11", "python3.10"]))
            if not any(map(install, dict.fromkeys(map(os.path.realpath, found)))):
                shutil.rmtree(home, ignore_errors=True)
                sys.exit("cannot install the runtime's packages: the node needs a Python that they support, "
                         "its venv module (python3-venv), and a way to the package index")
            subprocess.call(["sync", "--file-system", home])
            open(home + "/complete", "w").close()
        os.close(turn)
        os.environ["PATH"] = home + "/bin:" + os.environ.get("PATH", os.defpath)
        os.execvp(sys.argv[2], sys.argv[2:])

        """
}

extension Findings {
    mutating func pythonPackages(of runtime: JSON?) {
        let runtime = ModelsV1alpha1.ServingRuntimeSpec(runtime ?? .null)
        let packages: [String] = runtime.pythonPackages
        guard !packages.isEmpty else { return }
        if packages.count > 1_000 { tooMany("spec.pythonPackages", packages.count, most: 1_000) }
        for (index, entry) in packages.enumerated() {
            let parts: [Substring] = entry.split(separator: "==")
            let arePlain: Bool = parts.allSatisfy { part in
                part.utf8.count <= 200 && part.first?.isPunctuation == false
                    && part.allSatisfy {
                        $0.isASCII && ($0.isLetter || $0.isNumber || "._-+[],".contains($0))
                    }
            }
            if parts.count != 2 || !arePlain {
                invalid("spec.pythonPackages[\(index)]", .string(entry), "must be NAME==VERSION")
            }
        }
        let containers: [Container] = runtime.containers
        if containers.contains(where: { PythonServer.isUsed(by: $0.json) }) {
            forbidden(
                "spec.pythonPackages",
                "this server installs each model's own: set the variable MODEL_REQUIREMENTS")
        }
        if !containers.contains(where: { $0[optional: \.image] == nil && !$0.command.isEmpty }) {
            forbidden(
                "spec.pythonPackages", "needs a container with a command and without an image")
        }
    }
}

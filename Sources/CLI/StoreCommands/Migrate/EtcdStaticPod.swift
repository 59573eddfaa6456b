internal import EtcdFormats
internal import Glibc
internal import HostSystem
internal import Manifests
internal import Objects
internal import Primitives
internal import ResourceModel

/// An etcd that a kubelet runs from a file, as under kubeadm. The same pod then runs the store.
struct EtcdStaticPod: EtcdService {
    let startTime: Duration = .seconds(90)
    private let path: String
    private let image: String?
    private let etcdDirectory: String
    private let dataDirectory: String

    init(_ path: String, image: String?, etcdDirectory: String, dataDirectory: String) {
        (self.path, self.image) = (path, image)
        (self.etcdDirectory, self.dataDirectory) = (etcdDirectory, dataDirectory)
    }

    /// A kubelet ignores the files whose names begin with a dot.
    private func hidden(_ suffix: String) -> String {
        BytePath(path).directory + "/." + (BytePath(path).components.last ?? "") + suffix
    }

    private var originalPath: String { hidden(".before-keelson") }
    private var storePath: String { hidden(".keelson") }
    private var checkPath: String { BytePath(path).directory + "/keelson-migrate-check.yaml" }
    private var dataFlag: String { "--data-dir=" + dataDirectory }

    /// Names what was prepared, so that a command with other arguments does not continue it.
    private var heading: String {
        "# keelson migrate has moved \(etcdDirectory.debugDescription) to \(dataDirectory.debugDescription).\n"
    }

    var isPrepared: Bool { HostFiles.text(storePath)?.hasPrefix(heading) == true }

    var hasSwitched: Bool { runsStore }
    var storeLog: String { "the pod's log in /var/log/pods" }

    /// Whether the kubelet's manifest is the store's. kubeadm may have written it again.
    private var runsStore: Bool {
        let containers: [Container] = (try? Self.pod(in: path))?.spec.containers ?? []
        return containers.contains { ($0.command + $0.args).contains(dataFlag) }
    }

    private static func pod(in file: String) throws -> Pod {
        let documents: [Manifest] = try Manifest.documents(in: HostFiles.read(file))
        guard documents.count == 1 else {
            throw CommandFailure(message: "\(file) is not the manifest of one pod")
        }
        return Pod(documents[0].value)
    }

    /// A second pod proves that the kubelet can start the image with etcd's flags. Its store only waits.
    func prepare() async throws {
        guard !isPrepared || HostFiles.status(path) != nil && !runsStore else { return }
        var pod: Pod = try Self.storePod(
            in: Self.pod(in: path), image: image ?? "", from: etcdDirectory, to: dataDirectory)
        let manifest = Bytes((heading + Manifest.text(of: pod.json)).utf8)
        pod.metadata = .with {
            $0.name = "keelson-migrate-check"
            $0.namespace = "kube-system"
        }
        pod.spec.terminationGracePeriodSeconds = 1
        pod.spec.containers = pod.spec.containers.filter { $0.image == image }.map { container in
            var json: JSON = container.json
            for field in ["ports", "livenessProbe", "readinessProbe", "startupProbe", "resources"] {
                json[field] = nil
            }
            return Container(json)
        }
        try publish(Bytes(Manifest.text(of: pod.json).utf8), at: checkPath)
        let hasRun: Bool = try await awaitStoreProcess(isRunning: true)
        try HostFiles.remove(checkPath)
        guard hasRun, try await awaitStoreProcess(isRunning: false) else {
            throw CommandFailure(
                message:
                    "the kubelet has not run a test pod with the image \(image ?? "") and etcd's flags: "
                    + "load the image, or see the kubelet's log for keelson-migrate-check. etcd is unchanged"
            )
        }
        try HostFiles.replaceDurably(originalPath, with: HostFiles.read(path))
        try HostFiles.replaceDurably(storePath, with: manifest)
    }

    /// The pod that differs from etcd's only in the image and the data directory.
    static func storePod(in etcd: Pod, image: String, from source: String, to target: String) throws
        -> Pod
    {
        var pod: Pod = etcd
        func dataDirectory(of container: Container) -> String? {
            (container.command + container.args).last { $0.hasPrefix("--data-dir=") }.map {
                String($0.dropFirst(11))
            }
        }
        guard let index = pod.spec.containers.firstIndex(where: { dataDirectory(of: $0) != nil }),
            let inner = dataDirectory(of: pod.spec.containers[index])
        else {
            throw CommandFailure(
                message: "the pod has no container with the argument --data-dir=PATH")
        }
        var container: Container = pod.spec.containers[index]
        let mount: CoreV1.VolumeMount? = container.volumeMounts.filter {
            (inner + "/").hasPrefix($0.mountPath + "/")
        }
        .max { $0.mountPath.count < $1.mountPath.count }
        let outer: String? = pod.spec.volumes.first { $0.name == mount?.name }?.hostPath.map {
            $0.path + inner.dropFirst(mount?.mountPath.count ?? 0)
        }
        let (found, given): (stat?, stat?) = (
            outer.flatMap(HostFiles.status), HostFiles.status(source)
        )
        guard let found, found.st_dev == given?.st_dev, found.st_ino == given?.st_ino else {
            throw CommandFailure(
                message: "the pod's etcd uses \(outer ?? "no hostPath"), and not \(source)")
        }
        func adapted(_ words: [String]) -> [String] {
            words.filter { !$0.hasPrefix("--wal-dir=") && !$0.hasPrefix("--force-new-cluster") }
                .map { $0.hasPrefix("--data-dir=") ? "--data-dir=" + target : $0 }
        }
        container.image = image
        container.command = ["etcd"] + adapted(Array(container.command.dropFirst()))
        if !container.args.isEmpty { container.args = adapted(container.args) }
        container.volumeMounts.append(.init("keelson-data", at: target, readOnly: false))
        pod.spec.containers[index] = container
        pod.spec.volumes.append(
            .with {
                $0.name = "keelson-data"
                $0.hostPath = .with { $0.path = target }
            })
        return pod
    }

    func stopEtcd() throws {
        if !runsStore { try HostFiles.remove(path) }
        try HostFiles.sync(BytePath(path).directory)
    }

    func startStore() throws {
        if !runsStore { try publish(HostFiles.read(storePath), at: path) }
    }

    func stopStore() async throws {
        try HostFiles.remove(checkPath)
        if runsStore { try HostFiles.remove(path) }
        _ = try await awaitStoreProcess(isRunning: false, for: .zero)
    }

    func startEtcd() throws {
        if HostFiles.status(path) == nil { try publish(HostFiles.read(originalPath), at: path) }
        for file in [storePath, originalPath] { try HostFiles.remove(file) }
        try HostFiles.sync(BytePath(path).directory)
    }

    /// The kubelet would also read a temporary file under a visible name.
    private func publish(_ manifest: Bytes, at target: String) throws {
        try HostFiles.replaceDurably(hidden(".new"), with: manifest)
        try HostFiles.rename(hidden(".new"), to: target)
        try HostFiles.sync(BytePath(target).directory)
    }

    /// - Returns: false unless that has been so for some time before `startTime` has passed.
    private func awaitStoreProcess(isRunning: Bool, for time: Duration = .seconds(2)) async throws
        -> Bool
    {
        let began: ContinuousClock.Instant = .now
        var since: ContinuousClock.Instant = began
        while began.duration(to: .now) < startTime {
            let isFound: Bool = RunningProcess.all.map(\.arguments).contains {
                $0.first == "etcd" && $0.contains(dataFlag)
            }
            if isFound != isRunning {
                since = .now
            } else if since.duration(to: .now) >= time {
                return true
            }
            try await Task.sleep(for: .milliseconds(200))
        }
        return false
    }
}

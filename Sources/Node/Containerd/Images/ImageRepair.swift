internal import Glibc
internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// Compares the unpacked layers of images with their archives in containerd's content store, and
/// unpacks again those that differ. containerd syncs the archives and its database, but not the
/// unpacked files, so after a power cut it takes empty files for a whole image. Every call blocks.
struct ImageRepair {
    enum Outcome: Equatable {
        case whole
        /// Containers that used a damaged layer were killed, and their writable layers removed.
        case repaired
        /// An archive was damaged too, so that the image has to be pulled or imported again.
        case removed
    }

    private struct Layer {
        var archive: String
        var archiveBytes: Int64
        /// The name of its snapshot.
        var chainID: String
        /// The digest of its image's configuration.
        var configuration: String
    }

    private let ctr: Ctr
    private let paths: ContainerdPaths

    init(_ paths: ContainerdPaths) throws(RuntimeFailure) {
        ctr = try Ctr(socket: paths.socket)
        self.paths = paths
    }

    /// The highest number among the snapshots' directories; later ones get higher numbers.
    static func newestSnapshot(_ paths: ContainerdPaths) -> Int {
        HostFiles.names(in: paths.root + "/io.containerd.snapshotter.v1.overlayfs/snapshots")
            .compactMap { Int($0) }.max() ?? 0
    }

    /// Ends the leases of pulls and imports that an earlier containerd did not finish. They would keep
    /// layers of no image for a day, and the next pull would take those for whole.
    func releaseInterruptedWrites() throws(RuntimeFailure) {
        let start: Int64 = Int64(HostFiles.status(paths.socket)?.st_mtim.tv_sec ?? 0)
        let stale: [String] = try ctr.rows("leases", "list").filter { row in
            row.count > 2 && row[2].contains("containerd.io/gc.expire")
                && Timestamp.seconds(row[1]).map { $0 < start } == true
        }.map { $0[0] }
        if !stale.isEmpty { try ctr.run(["leases", "delete", "--sync"] + stale) }
    }

    /// - Parameters:
    ///   - snapshots: only layers with these snapshot numbers are compared.
    ///   - isWanted: picks images by a name or by the digest of their manifest.
    /// - Returns: what became of those that were not whole, by name.
    func check(
        snapshots: ClosedRange<Int> = 0...Int.max, where isWanted: (String) -> Bool
    ) throws(RuntimeFailure) -> [String: Outcome] {
        var outcomes: [String: Outcome] = [:]
        var compared: Set<String> = []
        let images: [String: [String]] = Dictionary(grouping: try ctr.images(), by: \.value)
            .mapValues { $0.map(\.key).sorted() }
        for (digest, names) in images where (names + [digest]).contains(where: isWanted) {
            let outcome: Outcome = try check(digest, among: images, snapshots, &compared)
            guard outcome != .whole else { continue }
            outcomes[names.first { !$0.hasPrefix("sha256:") } ?? digest] = outcome
        }
        return outcomes
    }

    private func check(
        _ digest: String, among images: [String: [String]], _ snapshots: ClosedRange<Int>,
        _ compared: inout Set<String>
    ) throws(RuntimeFailure) -> Outcome {
        guard let layers = layers(of: digest) else {
            // An image of another platform has no layers here, and no damage.
            return isIntact(digest) ? .whole : try remove([digest], of: images)
        }
        let directories: [String?] = try directories(of: layers)
        var damaged: Layer?
        for (layer, directory) in zip(layers, directories) where damaged == nil {
            guard let directory else {
                damaged = layer
                continue
            }
            let number: Int? = directory.firstMatch(of: #//(\d+)/fs$/#).flatMap { Int($0.1) }
            guard snapshots.contains(number ?? 0), compared.insert(layer.chainID).inserted else {
                continue
            }
            // A layer that came from another image has no archive of its own.
            guard let size = HostFiles.status(path(of: layer.archive))?.st_size else { continue }
            // A tar file that is cut between two entries reads as a whole one.
            if size != layer.archiveBytes
                || LayerComparison.differs(
                    archive: path(of: layer.archive), from: directory,
                    lower: directories.prefix { $0 != directory }.compactMap(\.self))
            {
                damaged = layer
            }
        }
        guard let damaged else { return .whole }
        let sharing: [String] = images.keys.filter {
            self.layers(of: $0)?.contains { $0.chainID == damaged.chainID } == true
        }
        try removeSnapshots(
            from: damaged.chainID,
            heldBy: sharing.compactMap { self.layers(of: $0)?.first?.configuration })
        let broken: [String] = sharing.filter { image in
            self.layers(of: image)?.allSatisfy { isIntact($0.archive) } != true
        }
        if !broken.isEmpty { _ = try remove(broken, of: images) }
        for image in sharing where !broken.contains(image) {
            try ctr.run(["snapshots", "unpack", image])
        }
        return broken.contains(digest) ? .removed : .repaired
    }

    /// With `--sync` the damaged archives are gone before a new import could take them for its own.
    private func remove(_ digests: [String], of images: [String: [String]]) throws(RuntimeFailure)
        -> Outcome
    {
        try ctr.run(["images", "remove", "--sync"] + digests.flatMap { images[$0] ?? [] })
        return .removed
    }

    private func path(of digest: String) -> String {
        paths.root + "/io.containerd.content.v1.content/blobs/"
            + digest.filter { $0 != "/" }.replacing(":", with: "/")
    }

    private func document(_ digest: String?) -> JSON? {
        // What is missing or damaged leaves the image without layers.
        digest.flatMap { try? JSON(parsing: HostFiles.read(path(of: $0), bytesMax: 16 << 20)) }
    }

    private func isIntact(_ digest: String) -> Bool {
        guard digest.hasPrefix("sha256:") else { return true }
        guard let file = try? HostFiles.open(path(of: digest), O_RDONLY) else { return false }
        var hash: Digest = Digest()
        while let bytes = try? HostFiles.read(from: file.number, path: digest, bytesMax: 1 << 20),
            !bytes.isEmpty
        {
            hash.update(bytes)
        }
        return "sha256:" + hash.text == digest
    }

    /// The layers for this machine's platform, the lowest first.
    private func layers(of digest: String, depth: Int = 0) -> [Layer]? {
        guard depth < 4, let manifest = document(digest) else { return nil }
        if let children = manifest["manifests"].arrayValue {
            return children.lazy.compactMap { child -> [Layer]? in
                child["digest"].stringValue.flatMap { self.layers(of: $0, depth: depth + 1) }
            }.first
        }
        let name: String = manifest["config"]["digest"].stringValue ?? ""
        let configuration: JSON? = document(name)
        guard configuration["architecture"] == PauseImage.architecture else { return nil }
        var layers: [Layer] = []
        for (archive, diff) in zip(
            manifest["layers"].arrayValue ?? [],
            configuration["rootfs"]["diff_ids"].arrayValue ?? [])
        {
            var chainID: String = diff.stringValue ?? ""
            if let below = layers.last {
                var hash: Digest = Digest()
                hash.update(Bytes("\(below.chainID) \(chainID)".utf8))
                chainID = "sha256:" + hash.text
            }
            layers.append(
                Layer(
                    archive: archive["digest"].stringValue ?? "",
                    archiveBytes: archive["size"].integerValue ?? 0, chainID: chainID,
                    configuration: name))
        }
        return layers
    }

    /// The directories of those layers that are unpacked, the lowest first; nil for one that
    /// containerd has recorded and that never reached the disk.
    private func directories(of layers: [Layer]) throws(RuntimeFailure) -> [String?] {
        let unpacked: Set<String> = Set(try ctr.rows("snapshots", "list").compactMap(\.first))
        guard let height = layers.lastIndex(where: { unpacked.contains($0.chainID) }) else {
            return []
        }
        let top: Layer = layers[height]
        let key: String = "keelson-check-\(getpid())-\(HostClock.now())"
        let output: String
        do {
            output = try ctr.run(["snapshots", "view", "--mounts", key, top.chainID])
        } catch {
            guard "\(error)".contains("failed to stat parent") else { throw error }
            return try directories(of: Array(layers[..<height])) + [nil]
        }
        // containerd collects a view that is left.
        _ = try? ctr.run(["snapshots", "remove", key])
        let json: String = output.split(separator: "\n").filter { !$0.hasPrefix("time=") }.joined()
        guard let mount = (try? JSON(parsing: json))[0] else {
            throw .engine("ctr names no mount of snapshot \(top.chainID)")
        }
        let lower: String? = (mount["Options"].arrayValue ?? []).compactMap(\.stringValue)
            .first { $0.hasPrefix("lowerdir=") }
        guard let lower else { return [mount["Source"].stringValue ?? ""] }
        return lower.dropFirst("lowerdir=".count).split(separator: ":").reversed().map {
            String($0)
        }
    }

    /// Removes a layer's snapshot with all that lie on it. The records of containers stay.
    ///
    /// containerd refuses to remove a snapshot that has ever had a child collected, so the layers
    /// are released and left to its garbage collector.
    /// - Parameter configurations: their labels hold the layers of the images.
    private func removeSnapshots(
        from chainID: String, heldBy configurations: [String]
    ) throws(RuntimeFailure) {
        try releaseInterruptedWrites()
        // The node may create another container meanwhile.
        var failure: RuntimeFailure = .engine("snapshot \(chainID) stays in use")
        for _ in 0..<20 {
            let rows: [[String]] = try ctr.rows("snapshots", "list")
            var doomed: [[String]] = rows.filter { $0.first == chainID }
            var index: Int = 0
            while index < doomed.count {
                doomed += rows.filter { $0.count == 3 && $0[1] == doomed[index][0] }
                index += 1
            }
            if doomed.isEmpty { return }
            do throws(RuntimeFailure) {
                try release(doomed.filter { $0.last != "Committed" }.map { $0[0] }, configurations)
            } catch {
                failure = error
                poll(nil, 0, 250)
            }
        }
        throw failure
    }

    private func release(_ containers: [String], _ configurations: [String]) throws(RuntimeFailure)
    {
        let running: [String] = try ctr.rows("tasks", "list")
            .filter { $0.last != "STOPPED" }.compactMap(\.first).filter(containers.contains)
        // One that has just exited cannot be killed.
        for id in running { _ = try? ctr.run(["tasks", "kill", "--signal", "KILL", id]) }
        guard running.isEmpty else { throw .engine("container \(running[0]) does not exit") }
        if !containers.isEmpty { try ctr.run(["snapshots", "remove"] + containers) }
        for digest in configurations {
            try ctr.run(["content", "label", digest, "containerd.io/gc.ref.snapshot.overlayfs="])
        }
        let lease: String = "keelson-repair-\(getpid())-\(HostClock.now())"
        try ctr.run(["leases", "create", "--id", lease])
        try ctr.run(["leases", "delete", "--sync", lease])
    }
}

import Foundation
import PodModel
import Runtimes
import Testing

/// Volumes on the disk, and how containers see them.
@Suite struct VolumeTests {
    private func files(_ texts: [String: String], mode: UInt32 = 0o644) -> [VolumeFile] {
        texts.map { VolumeFile(path: $0.key, bytes: Array($0.value.utf8), mode: mode) }
    }

    @Test func `files are replaced all at once`() async throws {
        try await Workshop.open { shop in
            let path = shop.folder + "/volume"
            let folder = ProjectedFolder(path)
            #expect(try folder.write(files(["a": "1", "b/c": "2"])))
            #expect(text(path + "/a") == "1" && text(path + "/b/c") == "2")
            // Whoever has the folder of before open goes on seeing it whole.
            let before = try FileManager.default.destinationOfSymbolicLink(atPath: path + "/..data")
            #expect(try !folder.write(files(["a": "1", "b/c": "2"])))
            #expect(
                try FileManager.default.destinationOfSymbolicLink(atPath: path + "/..data")
                    == before)
            #expect(try folder.write(files(["a": "9", "d": "3"], mode: 0o666)))
            let names = try FileManager.default.contentsOfDirectory(atPath: path).sorted()
            #expect(names.count == 4 && names.suffix(2) == ["a", "d"], "\(names)")
            #expect(text(path + "/a") == "9" && text(path + "/d") == "3")
            let facts = try FileManager.default.attributesOfItem(atPath: path + "/..data/a")
            // With bits that a process usually masks out.
            #expect(facts[.posixPermissions] as? Int == 0o666)
            #expect(try folder.write([]))
            #expect(text(path + "/a").isEmpty)
            for wrong in ["../a", "/a", "a/../../b", "", "a//b", "..x"] {
                #expect(throws: RuntimeFailure.self) { try folder.write(files([wrong: "x"])) }
            }
        }
    }

    @Test func `mount points outlast an update, beside the volume's own files`() async throws {
        try await Workshop.open { shop in
            let path = shop.folder + "/volume"
            try ProjectedFolder(path).write(files(["a": "1", "b/c": "2"]))
            var mounts = ["/v/tls/", "/v/tls/deep", "/v/b/inner", "/v/../out", "/very"].map {
                Mount(source: shop.folder, target: $0, isReadOnly: false)
            }
            mounts += [("/a", "/v/file"), ("", "/v")].map { Mount(source: path + $0.0, target: $0.1, isReadOnly: true) }
            for nested in NestedMount.all(among: mounts, projected: [path]) { try nested.makeMountPoint() }
            #expect(text(path + "/b/c") == "2")
            try ProjectedFolder(path).write(files(["b/d": "3"]))
            let names = try FileManager.default.subpathsOfDirectory(atPath: path).filter { !$0.hasPrefix("..") }
            #expect(names.sorted() == ["b", "b/d", "b/inner", "file", "tls"])
            #expect(text(path + "/b/d") == "3")
            #expect(FileManager.default.contents(atPath: path + "/file")?.isEmpty == true)
            #expect(!FileManager.default.fileExists(atPath: shop.folder + "/out"))
        }
    }

    @Test func `an interrupted replacement is made again`() async throws {
        try await Workshop.open { shop in
            let path = shop.folder + "/volume"
            let folder = ProjectedFolder(path)
            try folder.write(files(["a": "1"]))
            // As if the machine had stopped in the midst of the next one.
            try FileManager.default.createDirectory(
                atPath: path + "/..7", withIntermediateDirectories: false)
            try FileManager.default.createSymbolicLink(
                atPath: path + "/..data_tmp", withDestinationPath: "..7")
            #expect(try folder.write(files(["a": "2"])))
            #expect(text(path + "/a") == "2")
            #expect(try FileManager.default.contentsOfDirectory(atPath: path).count == 3)
            // Or as if only the names had been missing.
            try FileManager.default.removeItem(atPath: path + "/a")
            #expect(try !folder.write(files(["a": "2"])))
            #expect(text(path + "/a") == "2")
        }
    }

    @Test func `folders of pods that are gone are told from others`() async throws {
        try await Workshop.open { shop in
            let path = shop.folder + "/pods"
            #expect(PodFolders.strangers(in: path, besides: []).isEmpty)
            for name in ["1-a", "2-b", "default_web-1_1-a", "default_web-1_2-b"] {
                try FileManager.default.createDirectory(
                    atPath: path + "/" + name, withIntermediateDirectories: true)
            }
            let strangers = PodFolders.strangers(in: path, besides: ["1-a", "web-1"])
            #expect(strangers == [path + "/2-b", path + "/default_web-1_2-b"])
        }
    }

    @Test func `paths of the machine must be what they are said to be`() async throws {
        try await Workshop.open { shop in
            let volumes = PodVolumes(podFolder: shop.folder + "/pod")
            let place = shop.folder + "/host/new"
            #expect(
                try volumes.prepare("v", .host(path: place, type: "DirectoryOrCreate")) == place)
            _ = try volumes.prepare("v", .host(path: place + "/f", type: "FileOrCreate"))
            for (path, type, message) in [
                (place, "File", "hostPath type check failed: \(place) is not a file"),
                (place, "Socket", "hostPath type check failed: \(place) is not a socket file"),
                (place + "x", "Directory",
                    "hostPath type check failed: \(place)x is not a directory"),
                ("a/b", "", "hostPath \"a/b\" is not absolute or has \"..\""),
            ] {
                #expect(throws: RuntimeFailure.invalid(message)) {
                    try volumes.prepare("v", .host(path: path, type: type))
                }
            }
            #expect(throws: RuntimeFailure.self) { try volumes.prepare("../v", .empty) }
            try PodFolders.remove(shop.folder + "/pod")
            #expect(FileManager.default.fileExists(atPath: place + "/f"))
        }
    }

    @Test func `a folder that is kept outlives its pod, and goes without what it leads to`()
        async throws
    {
        try await Workshop.open { shop in
            let files = FileManager.default
            let volumes = PodVolumes(podFolder: shop.folder + "/pod")
            let path = shop.folder + "/volumes/pvc-1"
            #expect(try volumes.prepare("v", .kept(path: path)) == path)
            try Data("1".utf8).write(to: URL(filePath: path + "/f"))
            let facts = try files.attributesOfItem(atPath: path)
            #expect(facts[.posixPermissions] as? Int == 0o777)
            try PodFolders.remove(shop.folder + "/pod")
            _ = try volumes.prepare("v", .kept(path: path))
            #expect(text(path + "/f") == "1")

            let elsewhere = shop.folder + "/elsewhere"
            try files.createDirectory(atPath: elsewhere, withIntermediateDirectories: false)
            try Data("2".utf8).write(to: URL(filePath: elsewhere + "/f"))
            try files.createSymbolicLink(
                atPath: path + "/link", withDestinationPath: elsewhere)
            try PodFolders.remove(path)
            #expect(!files.fileExists(atPath: path) && text(elsewhere + "/f") == "2")
            // Somebody may have moved the folder to a larger disk.
            try files.createSymbolicLink(atPath: path, withDestinationPath: elsewhere)
            try PodFolders.remove(path)
            #expect(!files.fileExists(atPath: path) && text(elsewhere + "/f") == "2")
        }
    }

    // Programs began anew in an empty folder while the disk with theirs was not mounted.
    @Test func `the folder of a volume that has gone missing is not made anew`() async throws {
        try await Workshop.open { shop in
            let files = FileManager.default
            let volumes = PodVolumes(podFolder: shop.folder + "/pod")
            let (mounted, disk) = (shop.folder + "/volumes", shop.folder + "/disk")
            let path = mounted + "/pvc-1"
            _ = try volumes.prepare("v", .kept(path: path))
            try files.moveItem(atPath: mounted, toPath: disk)
            try files.createDirectory(atPath: mounted, withIntermediateDirectories: false)
            #expect(throws: RuntimeFailure.self) { try volumes.prepare("v", .kept(path: path)) }
            #expect(!files.fileExists(atPath: path))
            try files.removeItem(atPath: mounted)
            try files.moveItem(atPath: disk, toPath: mounted)
            #expect(try volumes.prepare("v", .kept(path: path)) == path)
            // A backup may bring back one that was removed with its claim.
            try await VolumeFolders().remove(path)
            #expect(try volumes.prepare("v", .kept(path: path)) == path)
        }
    }

    // What somebody had mounted in a volume was emptied with it.
    @Test func `a volume is not removed while something else is mounted in it`() async throws {
        let table = """
            22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
            40 22 8:1 /srv/photos /data/my\\040node/volumes/pvc-1/photos rw - ext4 /dev/sda1 rw
            41 22 8:2 / /data/my\\040node/volumes/pvc-2 rw shared:5 - ext4 /dev/sdb rw
            """
        for (name, places) in [("pvc-1", 1), ("pvc-2", 1), ("pvc", 0), ("pvc-3", 0)] {
            let found = VolumeFolders.mounts(in: "/data/my node/volumes/" + name, table: table)
            #expect(found.count == places, "\(name): \(found)")
        }
        // A volume that has nothing of the kind goes, and one that is gone is fine.
        try await Workshop.open { shop in
            let path = shop.folder + "/volumes/pvc-1"
            try FileManager.default.createDirectory(
                atPath: path + "/a/b", withIntermediateDirectories: true)
            let folders = VolumeFolders()
            await withTaskGroup(of: Void.self) { group in
                group.cancelAll()
                group.addTask {
                    await #expect(throws: RuntimeFailure.self) { try await folders.remove(path) }
                }
            }
            #expect(FileManager.default.fileExists(atPath: path + "/a/b"))
            for _ in 0..<2 {
                try await folders.remove(path)
                #expect(!FileManager.default.fileExists(atPath: path))
            }
        }
    }

    // Needs the right to mount, as root has; without it a container with mounts says so.
    @Test func `containers see volumes where they ask for them, and their changes`()
        async throws
    {
        try await Workshop.open { shop in
            let volumes = PodVolumes(podFolder: shop.folder + "/pod")
            let config = try volumes.prepare("config", .files(files(["color": "red"])))
            let data = try volumes.prepare("data", .empty)
            let target = shop.folder + "/seen"
            var spec = try await shop.spec(
                "cat \(target)/color; echo; echo kept > \(target)-data/f; "
                    + "touch \(target)/x 2> /dev/null; echo $?; "
                    + "while ! grep -q blue \(target)/color; do sleep 0.01; done; echo changed; "
                    + "sleep 1000")
            spec.mounts = [
                Mount(source: config, target: target, isReadOnly: true),
                Mount(source: data, target: target + "-data"),
            ]
            let id = try await shop.runtime.makeContainer(spec)
            guard geteuid() == 0 else {
                await #expect(throws: RuntimeFailure.self) {
                    try await shop.runtime.startContainer(id)
                }
                return
            }
            try await shop.runtime.startContainer(id)
            _ = try await eventually("the attempt to write") {
                shop.said().count == 2 ? true : nil
            }
            _ = try volumes.prepare("config", .files(files(["color": "blue"])))
            _ = try await eventually("the change") {
                shop.said().last == "changed" ? true : nil
            }
            #expect(shop.said() == ["red", "1", "changed"])
            #expect(text(data + "/f") == "kept\n")
            // Nobody else sees the mounts.
            #expect(text(target + "/color").isEmpty)
            let session = try await shop.runtime.exec(ExecSpec(["cat", target + "/color"]), in: id)
            #expect(try await session.read(.stdout) == Array("blue".utf8))
            try await shop.runtime.stopContainer(id, grace: .zero)
            try PodFolders.remove(shop.folder + "/pod")
            #expect(!FileManager.default.fileExists(atPath: data))
        }
    }
}

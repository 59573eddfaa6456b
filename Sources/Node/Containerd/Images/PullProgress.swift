internal import HostSystem

/// Tells a stalled pull from a slow one. CRI reports no progress, and containerd 1.6 waits for ever.
struct PullProgress {
    let paths: ContainerdPaths

    /// Returns once containerd has neither downloaded nor unpacked for so long.
    func awaitStall(seconds: Int) async throws {
        var (last, still): ([String], Int) = ([], 0)
        while still < seconds {
            try await Task.sleep(for: .seconds(5))
            let present: [String] = marks
            (last, still) = (present, present == last ? still + 5 : 0)
        }
    }

    /// When the last blob was stored, and containerd's positions in those that it has open.
    private var marks: [String] {
        let content: String = paths.root + "/io.containerd.content.v1.content/"
        let process: String = "/proc/\(paths.process ?? 0)"
        return ["\(HostFiles.status(content + "blobs/sha256")?.st_mtim.tv_sec ?? 0)"]
            + HostFiles.names(in: process + "/fd").compactMap { number in
                guard let file = HostFiles.link("\(process)/fd/\(number)"), file.hasPrefix(content)
                else { return nil }
                // Blobs are unpacked with pread, which moves no position.
                return HostFiles.text(
                    file.hasPrefix(content + "blobs")
                        ? process + "/io" : "\(process)/fdinfo/\(number)")
            }
    }
}

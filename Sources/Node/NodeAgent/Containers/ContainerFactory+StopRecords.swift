internal import HostSystem
internal import Logging
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// Keeps a pod's `StopRecord`s in its directory (docs/internals/formats/containers.md).
extension ContainerFactory {
    private func stopPath(_ id: String) -> String { "\(folder)/stops/\(id)" }

    /// If the disk fails, the record lasts as long as the agent: a full disk must not prevent an eviction.
    func save(_ record: StopRecord, of id: String) async {
        guard stopRecords.updateValue(record, forKey: id) != .some(record) else { return }
        let failure: String? = await runBlocking {
            [folder, path = stopPath(id)] () -> String? in
            do {
                try HostFiles.makeFolder(folder + "/stops")
                try HostFiles.replaceDurably(path, with: record.json.encoded)
                try HostFiles.sync(folder, folder + "/..")
                return nil
            } catch {
                return "\(error)"
            }
        }
        guard let failure else { return }
        node.log.warning(
            "failed to record why a container is stopped",
            metadata: ["container": "\(id)", "reason": "\(failure)"])
    }

    func removeStopRecord(of id: String) throws(HostFailure) {
        if case .some(.some) = stopRecords.removeValue(forKey: id) {
            try HostFiles.remove(stopPath(id))
        }
    }

    func withStopRecords(_ runs: [ContainerRun]) -> [ContainerRun] {
        var runs: [ContainerRun] = runs
        for (index, run) in runs.enumerated() {
            // A container that the node has not stopped has no file.
            let record: StopRecord? = stopRecords[
                run.id, default: try? StopRecord(JSON(parsing: HostFiles.read(stopPath(run.id))))]
            stopRecords.updateValue(record, forKey: run.id)
            runs[index].stopRecord = record
        }
        return runs
    }
}

internal import EtcdServer
internal import HostSystem
package import Messages
package import Objects
package import ResourceModel

/// The image of the recorder and of its worker pods.
package struct RecorderImage: Sendable {
    package var name: String = "localhost/keelson:" + ServerVersion.keelson
    /// A Secret of this name pulls it, in each namespace that has one.
    package var pullSecret: String?
    /// The `PodTemplate` of the workers.
    package var template: JSON?
    /// If set, a worker may read a volume through a hostPath below it.
    package var kubeletDirectory: String?

    package init(
        name: String = "localhost/keelson:" + ServerVersion.keelson, pullSecret: String? = nil,
        template: JSON? = nil, kubeletDirectory: String? = nil
    ) {
        self.name = name
        self.pullSecret = pullSecret
        self.template = template
        self.kubeletDirectory = kubeletDirectory
    }

    var message: KeelsonV1.Recorder {
        KeelsonV1.Recorder(image: name, pullSecret: pullSecret, workerTemplate: template)
    }
    package var pullSecrets: [CoreV1.LocalObjectReference] {
        pullSecret.map { name in [.with { $0.name = name }] } ?? []
    }
}

extension RecorderImage {
    /// Nil if the recorder that has said this backs up no volumes.
    package init?(_ recorder: KeelsonV1.Recorder?) {
        guard let name = recorder?.image else { return nil }
        self.init(name: name, pullSecret: recorder?.pullSecret, template: recorder?.workerTemplate)
    }
}

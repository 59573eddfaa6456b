internal import EtcdServer
internal import HostSystem
package import ResourceModel

/// The image of the recorder and of its worker pods.
package struct RecorderImage: Sendable {
    package var name: String = "localhost/keelson:" + ServerVersion.keelson
    /// A Secret of this name pulls it, in each namespace that has one.
    package var pullSecret: String?

    package init(
        name: String = "localhost/keelson:" + ServerVersion.keelson, pullSecret: String? = nil
    ) {
        self.name = name
        self.pullSecret = pullSecret
    }

    var json: JSON {
        ["image": .string(name), "pullSecret": pullSecret.map(JSON.string) ?? .null]
    }
    package var pullSecrets: JSON { pullSecret.map { [["name": .string($0)]] } ?? [] }
}

extension RecorderImage {
    /// Nil if the recorder that has said this backs up no volumes.
    package init?(_ json: JSON?) {
        guard let name = json["image"].stringValue else { return nil }
        self.init(name: name, pullSecret: json["pullSecret"].stringValue)
    }
}

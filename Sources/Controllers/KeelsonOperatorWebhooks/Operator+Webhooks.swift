internal import ArgumentParser
@_exported public import KeelsonOperator

private struct WebhookFlags: ParsableArguments {
    @OptionGroup var common: OperatorFlags
    @Option(help: "HOST:PORT at which webhooks are served.")
    var webhookAddress: String = ":9443"
    @Option(
        help:
            "How the API server reaches them: NAMESPACE/SERVICE, whose port 443 leads here, or https://HOST:PORT."
    )
    var webhookTarget: String = ""
}

extension Operator {
    /// As `main`, and serves the controllers' webhooks and the conversion between their versions.
    public static func mainWithWebhooks(_ controllers: any Controller...) async -> Never {
        let flags: WebhookFlags = WebhookFlags.parseOrExit()
        await main(controllers, flags.common) {
            try $0.serveWebhooks(
                of: controllers, at: flags.webhookAddress, target: flags.webhookTarget)
        }
    }
}

extension Operator.Settings {
    /// Call it after `namespace` and `leaseNamespace` are set. The latter holds the Secret with the CA.
    /// - Parameters:
    ///   - address: `HOST:PORT` to listen on.
    ///   - target: `NAMESPACE/SERVICE` or `https://HOST:PORT`, by which the API server reaches that.
    public mutating func serveWebhooks(
        of controllers: [any Controller], at address: String, target: String
    ) throws {
        webhooks = try WebhookServer(
            WebhookSet(controllers), name: controllers.first?.name ?? "", address: address,
            target: target, secretNamespace: leaseNamespace, watching: namespace)
    }
}

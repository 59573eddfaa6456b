internal import ArgumentParser
internal import CommandSupport
internal import ResourceModel

/// `keelson create service`.
struct CreateServiceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "service", abstract: "Create a Service.",
        subcommands: [
            CreateClusterIPCommand.self, CreateNodePortCommand.self,
            CreateLoadBalancerCommand.self, CreateExternalNameCommand.self,
        ], aliases: ["svc"])
}

/// A command that creates a service.
protocol ServiceDraftCommand: DraftCommand {
    var form: Draft.ServiceForm { get }
    var tcp: [String] { get }
}

extension ServiceDraftCommand {
    static var parent: String { "create service" }

    func object(_ name: String, _ session: Session) throws -> JSON {
        try Draft.service(name, form, ports: tcp.apart)
    }
}

/// `keelson create service clusterip`.
struct CreateClusterIPCommand: ServiceDraftCommand {
    static let configuration = CommandConfiguration(
        commandName: "clusterip", abstract: "Create a ClusterIP Service.",
        discussion: "keelson create service clusterip web --tcp=80:8080")
    static let refusal = "failed to create ClusterIP service: "
    @Option(help: "PORT or PORT:TARGET_PORT; repeatable.") var tcp: [String] = []
    @Option(help: "Cluster IP, or None for a headless Service (default: allocated).")
    var clusterip: String?
    @OptionGroup var draft: DraftOptions

    var form: Draft.ServiceForm { .clusterIP(clusterip == "" ? nil : clusterip) }
}

/// `keelson create service nodeport`.
struct CreateNodePortCommand: ServiceDraftCommand {
    static let configuration = CommandConfiguration(
        commandName: "nodeport", abstract: "Create a NodePort Service.",
        discussion: "keelson create service nodeport web --tcp=80:8080")
    static let refusal = "failed to create NodePort service: "
    @Option(help: "PORT or PORT:TARGET_PORT; repeatable.") var tcp: [String] = []
    @Option(help: "Port to open on every node (default: allocated).") var nodePort = 0
    @OptionGroup var draft: DraftOptions

    var form: Draft.ServiceForm { .nodePort(nodePort == 0 ? nil : nodePort) }
}

/// `keelson create service loadbalancer`.
struct CreateLoadBalancerCommand: ServiceDraftCommand {
    static let configuration = CommandConfiguration(
        commandName: "loadbalancer", abstract: "Create a LoadBalancer Service.",
        discussion: "keelson create service loadbalancer web --tcp=80:8080")
    static let refusal = "failed to create LoadBalancer service: "
    @Option(help: "PORT or PORT:TARGET_PORT; repeatable.") var tcp: [String] = []
    @OptionGroup var draft: DraftOptions

    var form: Draft.ServiceForm { .loadBalancer }
}

/// `keelson create service externalname`.
struct CreateExternalNameCommand: ServiceDraftCommand {
    static let configuration = CommandConfiguration(
        commandName: "externalname", abstract: "Create an ExternalName Service.",
        discussion: "keelson create service externalname db --external-name=db.example.org")
    static let refusal = "failed to create ExternalName service: "
    @Option(help: "DNS name that the Service is an alias for.") var externalName: String?
    @Option(help: "PORT or PORT:TARGET_PORT; repeatable.") var tcp: [String] = []
    @OptionGroup var draft: DraftOptions

    var missing: [String] { externalName == nil ? ["external-name"] : [] }
    var form: Draft.ServiceForm { .externalName(externalName ?? "") }
}

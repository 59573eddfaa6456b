extension MessageSchema {
    /// What a server or an agent tells its child processes.
    static let component = MessageSchema(
        namespace: "ComponentV1", directory: "Sources/API/Messages/Generated",
        text: """
            Settings: What is fixed while a child runs.
              flags:[String] nodeName memberName dataDirectory isAgent:Bool
              network:KeelsonV1.Network apiHost apiPort:Int nodePort:Int logLevel isRehearsal:Bool
              cacheSecret?
            Facts: What may change. It comes with each probe.
              nodeAddress:[String] otherServers:[String] isAlone:Bool portHosts:[String] authorities
              certificateExpiries:JSON? registryMirrors:JSON? goneMembers:[String]
            """)
}

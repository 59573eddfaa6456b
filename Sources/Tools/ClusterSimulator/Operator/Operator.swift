internal import ResourceModel

/// What an operator has asked of the cluster. It goes back with the server's disk.
struct Intent {
    var replicas: Int = 2
    var version: Int = 1
    var jobs: [String] = []
    var nodes: Set<String> = []
    var cordoned: String?
}

/// Founds a cluster and performs the steps of a plan.
struct Operator {
    let cluster: Cluster
    var intent: Intent = Intent()
    /// Whether a disk was lost, reverted or cloned. Any other fault must heal without an operator.
    private(set) var hasDiskFault: Bool = false
    private var savedIntent: Intent = Intent()

    init(_ cluster: Cluster) { self.cluster = cluster }

    var story: Story { cluster.story }

    mutating func found(agents: Int, keepsTokens: Bool) async throws {
        story.tell("a server and \(agents) agents get Deployment web, StatefulSet db and a CronJob")
        await startServer()
        for index in 0..<agents { try await join(cluster.addAgent("a\(index + 1)")) }
        await pass(.seconds(2))
        for agent in cluster.agents where !keepsTokens {
            agent.token = nil
            agent.kill()
            cluster.start(agent)
        }
        try await cluster.request("POST", Workloads.statefulSets, Workloads.database)
        try await cluster.request("POST", Workloads.cronJobs, Workloads.cronJob)
        try await cluster.request(
            "POST", Workloads.deployments,
            Workloads.web(replicas: intent.replicas, version: intent.version))
        await pass(.seconds(10))
    }

    func startServer() async {
        cluster.start(cluster.server)
        for _ in 0..<600 where !cluster.isServing { await pass(.milliseconds(100)) }
        if !cluster.isServing { story.fail("recovery", "the server does not start") }
    }

    /// Restarts an agent with a new token.
    mutating func join(_ machine: Machine) async throws {
        machine.token = try await cluster.request(
            "POST", "/keelson/v1/tokens", ["role": "agent", "ttlSeconds": 86_400]
        ).string("token")
        intent.nodes.insert(machine.node)
        machine.kill()
        cluster.start(machine)
    }

    mutating func perform(_ step: Step) async throws {
        let name: String = step.machine == 0 ? "s1" : "a\(step.machine)"
        let machine: Machine? = ([cluster.server] + cluster.agents).first { $0.name == name }
        do {
            if let machine { try await strike(step, machine) }
            if cluster.isServing { try await administer(step, node: name) }
        } catch let failure as APIFailure where failure.code < 500 {
            story.tell("  refused: \(failure.message)")
        }
        // No server can tell a machine that is cut off from one that has moved to its clone.
        for agent in cluster.agents
        where agent.isOn && (agent.link != .up || agent.process?.state != .running) {
            if cluster.agents.count(where: { $0.node == agent.node }) > 1 {
                agent.isUnfenced = true
            }
        }
        await pass(.milliseconds(step.milliseconds))
    }

    private mutating func administer(_ step: Step, node: String) async throws {
        let hasOthers: Bool = intent.nodes.contains(node) && intent.nodes.count > 1
        switch step.action {
        case .scale, .rollOut:
            if step.action == .scale {
                intent.replicas = intent.replicas % 4 + 1
            } else {
                intent.version += 1
            }
            story.tell("apply web v\(intent.version) with \(intent.replicas) replicas")
            try await cluster.request(
                "PATCH", Workloads.deployments + "/web",
                Workloads.web(replicas: intent.replicas, version: intent.version))
        case .runJob:
            let name: String = "job\(intent.jobs.count)"
            story.tell("create Job \(name)")
            try await cluster.request("POST", Workloads.jobs, Workloads.job(name))
            intent.jobs.append(name)
        case .drain where hasOthers && intent.cordoned == nil:
            story.tell("cordon \(node)")
            try await cluster.request(
                "PATCH", "\(Workloads.nodes)/\(node)", ["spec": ["unschedulable": true]])
            intent.cordoned = node
            fallthrough
        case .deletePods:
            story.tell("delete the pods of \(node)")
            try await cluster.request(
                "DELETE", Workloads.pods + "?fieldSelector=spec.nodeName%3D" + node)
        case .forceDelete:
            story.tell("delete the pods of web with --force")
            try await cluster.request(
                "DELETE", Workloads.pods + "?gracePeriodSeconds=0&labelSelector=app%3Dweb")
        case .remove where hasOthers: try await remove(node)
        case .rotate, .finishRotation:
            let finishes: Bool = step.action == .finishRotation
            story.tell("keelson certificate rotate ca" + (finishes ? " --finish" : ""))
            try await cluster.request(
                "POST", "/keelson/v1/certificates/ca", ["finish": .bool(finishes)])
        default: break
        }
    }

    /// Gives up the node's claims too, so that the StatefulSet can go on elsewhere.
    mutating func remove(_ node: String) async throws {
        story.tell("keelson node remove \(node) --force, and delete its claims")
        for agent in cluster.agents where agent.node == node { agent.isUnfenced = agent.isOn }
        intent.nodes.remove(node)
        if intent.cordoned == node { intent.cordoned = nil }
        var paths: [String] = ["/keelson/v1/nodes/" + node]
        var pods: [String] = []
        for volume in try await cluster.list(Workloads.volumes)
        where volume["spec"]["nodeAffinity"]?.encodedText.contains("\"\(node)\"") == true
            && volume.string("status.phase") == "Bound" && !volume.isBeingDeleted
        {
            let claim: String = volume.string("spec.claimRef.name")
            paths.append("\(Workloads.claims)/\(claim)")
            pods.append("\(Workloads.pods)/\(claim.trimmingPrefix("data-"))")
        }
        pods.append(Workloads.pods + "?gracePeriodSeconds=0&fieldSelector=spec.nodeName%3D" + node)
        for path in paths + ["\(Workloads.nodes)/\(node)"] + pods {
            do {
                try await cluster.request("DELETE", path)
            } catch let failure as APIFailure where failure.code == 404 {}
        }
    }

    private mutating func strike(_ step: Step, _ machine: Machine) async throws {
        let (name, isAgent): (String, Bool) = (machine.name, machine !== cluster.server)
        switch step.action {
        case .crash where machine.process != nil:
            story.tell("keelson crashes on \(name)")
            machine.kill()
            if !isAgent { cluster.network.resetConnections() }
        case .powerOff where machine.isOn:
            story.tell("\(name) loses power")
            machine.powerOff()
        case .pause where machine.process != nil:
            story.tell("keelson is paused on \(name)")
            machine.process?.state = .paused
        case .start where machine.process?.state != .running:
            story.tell(machine.isOn ? "keelson runs again on \(name)" : "\(name) boots")
            cluster.start(machine)
        case .killContainers:
            story.tell("the containers of \(name) are killed")
            machine.runtime.killAll()
        case .cut where isAgent, .cutOneWay where isAgent:
            story.tell(step.action == .cut ? "\(name) is cut off" : "\(name) gets no responses")
            machine.link = step.action == .cut ? .cut : .oneWay
        case .mend where machine.link != .up:
            story.tell("the link of \(name) is back")
            machine.link = .up
        case .readdress where isAgent:
            machine.address = cluster.newAddress()
            story.tell("\(name) gets the address \(machine.address)")
        case .jumpClock:
            let seconds: Int = step.milliseconds.isMultiple(of: 2) ? 90 : -90
            story.tell("the clock of \(name) is off by \(seconds) s")
            machine.clockOffset = .seconds(seconds)
        case .snapshot:
            story.tell("take a snapshot of \(name)")
            machine.snapshot = try machine.image()
            if !isAgent { savedIntent = intent }
        case .revert where machine.snapshot != nil:
            story.tell("\(name) is reverted to its snapshot")
            try boot(machine, from: machine.snapshot)
            if !isAgent {
                intent = savedIntent
                for agent in cluster.agents { agent.isUnfenced = agent.isOn }
                await startServer()
            }
        case .loseDisk where isAgent:
            story.tell("\(name) loses its disk")
            machine.token = nil
            try boot(machine, from: nil)
        case .clone where isAgent:
            let clone: Machine = cluster.addAgent(
                "clone\(cluster.agents.count)", node: machine.node)
            story.tell("\(name) is cloned as \(clone.name), which boots at \(clone.address)")
            clone.token = machine.token
            try boot(clone, from: machine.image())
        default: break
        }
    }

    private mutating func boot(_ machine: Machine, from image: Machine.Image?) throws {
        hasDiskFault = true
        cluster.safety.forgetHistory()
        try machine.replaceDisk(with: image)
        cluster.start(machine)
    }
}

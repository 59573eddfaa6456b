internal import ArgumentParser
internal import Paxos
internal import Simulator

struct PaxosMutantsCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "paxos-mutants",
        abstract: "Looks for each deliberate bug of Paxos until a checker catches it.")

    @Option(help: "Only the bug of this name.")
    var only: PaxosMutation?

    func run() throws {
        let mutations: [PaxosMutation] = only.map { [$0] } ?? PaxosMutation.allCases
        var survivors: Int = 0
        for mutation in mutations {
            guard let (request, failure) = mutation.hunt() else {
                survivors += 1
                say("\(mutation): SURVIVED")
                continue
            }
            say("\(mutation): killed by \(failure)")
            say("    simulate run --seed \(request.seed) " + request.options.joined(separator: " "))
        }
        say("\(mutations.count - survivors) passed, \(survivors) failed")
        if survivors > 0 { throw ExitCode.failure }
    }
}

extension PaxosMutation: ExpressibleByArgument {}

extension Consensus: ExpressibleByArgument {}

import Testing

@testable import PodModel

/// When the probes of a container are asked.
struct ContainerProberTests {
    private func prober(_ purposes: ProbePurpose...) -> ContainerProber {
        var prober = ContainerProber(containerID: "c")
        for purpose in purposes {
            prober.machines[purpose] = ProbeMachine(purpose, ProbeTiming(), startedAt: .zero)
        }
        return prober
    }

    /// Otherwise whoever waits for the next question waits for nothing, again and again.
    @Test(arguments: ProbePurpose.allCases)
    func `a question that is due is put off while its container ends`(_ purpose: ProbePurpose) {
        var prober = prober(purpose)
        #expect(prober.next(purpose, isEnding: true, at: .seconds(20)) == .milliseconds(20_100))
        #expect(prober.next(purpose, isEnding: true, at: .seconds(21)) == .milliseconds(21_100))
    }

    @Test func `until a container has come up its startup probe alone is asked`() {
        var prober = prober(.startup, .liveness)
        #expect(prober.next(.startup, isEnding: false, at: .seconds(20)) == .zero)
        #expect(prober.next(.liveness, isEnding: false, at: .seconds(20)) == .milliseconds(20_100))
        #expect(prober.next(.readiness, isEnding: false, at: .seconds(20)) == nil)
        _ = prober.machines[.startup]?.answered(true, at: .seconds(21))
        #expect(prober.next(.startup, isEnding: false, at: .seconds(30)) == nil)
        #expect(prober.next(.liveness, isEnding: false, at: .seconds(30)) == .milliseconds(20_100))
    }
}

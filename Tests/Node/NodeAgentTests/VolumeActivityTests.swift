import Testing

@testable import VolumeData

@Suite struct VolumeActivityTests {
    @Test func `a backup that waits for its pod holds up only its own namespace`() {
        let activity = VolumeActivity()
        #expect(activity.beginJob(of: "slow", in: "a", isRestore: false))
        #expect(!activity.beginJob(of: "other", in: "b", isRestore: false))
        activity.releaseSlot(of: "slow")
        #expect(!activity.beginJob(of: "second", in: "a", isRestore: false))
        #expect(activity.beginJob(of: "other", in: "b", isRestore: false))
        activity.endJob(of: "slow")
        #expect(!activity.beginJob(of: "second", in: "a", isRestore: false))
        activity.endJob(of: "other")
        #expect(activity.beginJob(of: "second", in: "a", isRestore: false))
    }

    @Test func `the thaw of one volume does not end the freeze of another`() {
        let activity = VolumeActivity()
        activity.noteFreeze(of: ["x"], for: "a")
        activity.noteFreeze(of: ["y"], for: "b")
        activity.noteThaw(for: "b")
        let later = ContinuousClock.now + .seconds(1)
        #expect(activity.wasFrozen("x", since: later) && !activity.wasFrozen("y", since: later))
    }
}

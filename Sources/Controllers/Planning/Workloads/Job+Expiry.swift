import ResourceModel

extension Job {
    /// Deletes a finished Job after `ttlSecondsAfterFinished`, whichever controller manages it.
    func expiry(at now: WallTime) -> Plan {
        var plan = Plan()
        guard let seconds = ttlSeconds, !isTerminating, let verdict,
            let end = Conditions(self).condition(verdict)?.lastTransitionTime
        else { return plan }
        let left: Int64 = end.adding(seconds: Int64(seconds)).seconds(since: now)
        // The precondition keeps a Job whose TTL was extended after the cache saw it.
        plan.append(
            left > 0
                ? .requeue(afterSeconds: left)
                : .delete(reference, uid: uid, .foreground, resourceVersion: resourceVersion))
        return plan
    }
}

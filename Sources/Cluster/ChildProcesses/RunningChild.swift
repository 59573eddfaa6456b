internal import HostSystem

/// One child process, from its start to its end.
package protocol RunningChild: AnyObject, Sendable {
    var link: ProcessLink { get }
    var process: Int32 { get }
    /// Changes whenever it takes up work.
    var progress: UInt64 { get async }

    /// Ends the process if it exceeds a limit.
    /// - Returns: whether it has work in hand, or is being ended.
    func enforceLimits(_ allowance: inout ChildMemoryLimit) async -> Bool
    func kill() async
    /// Ends the process, which has closed its link or is no longer wanted, and waits for that.
    func finish() async -> ChildTermination
}

package struct ChildTermination: Sendable {
    /// Nil if it exited with 0.
    var cause: String?
    var suspects: [Suspect] = []
}

extension ChildTermination {
    package init(cause: String?) { self.init(cause: cause, suspects: []) }
}

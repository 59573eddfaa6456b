import Foundation

/// Runs a bash script with `set -e` in network, PID and mount namespaces of its own, so that it may
/// use fixed ports and paths, and nothing that it starts outlives it. `retry COMMAND` tries a
/// command for two minutes.
enum Sandbox {
    static func run(_ script: String, in scratch: Scratch) throws -> Answer {
        let prelude = """
            exec 2>&1
            set -eo pipefail
            trap 'echo "failed: $BASH_COMMAND"' ERR
            retry() {
                local end=$((SECONDS + 120))
                until "$@" > "$HOME/retry" 2>&1; do
                    [ $SECONDS -lt $end ] || { cat "$HOME/retry"; echo "gave up: $*"; return 1; }
                    sleep 0.3
                done
                cat "$HOME/retry"
            }
            PATH=$PATH:/usr/sbin:/sbin
            export ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_COMMAND_TIMEOUT=60s
            ip link set lo up
            cd "$HOME"

            """
        let namespaces = ["--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
        return try ChildProcess.run(
            ["/usr/bin/unshare"] + namespaces + (geteuid() == 0 ? [] : ["--map-root-user"])
                + ["/bin/bash", "-c", prelude + script],
            variables: ["HOME": scratch.path, "LC_ALL": "C.UTF-8"], within: .seconds(900))
    }
}

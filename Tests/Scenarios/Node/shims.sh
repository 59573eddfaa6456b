# A containerd shim whose sandbox was never finished does not stay.
. "$(dirname "$0")/../Harness/harness.sh"
neighbour
# abandon ID: starts a shim as containerd does before a cancelled request makes it forget the shim.
abandon() {
    local socket
    socket=$(readlink "$DATA/node/runtime-endpoint")
    mkdir "$T/$1"; echo '{}' > "$T/$1/config.json"; mkfifo "$T/$1/log"
    exec {reader}<> "$T/$1/log"
    must env -C "$T/$1" TTRPC_ADDRESS="$socket.ttrpc" containerd-shim-runc-v2 -namespace k8s.io -id "$1" -address "$socket" start
}
must k up --runtime containerd --pods-on-exit keep
import_hello
must k create deployment web --image localhost/hello:1
must k rollout status deployment/web --timeout "${PATIENCE}s"
# The runtime's canary sandbox comes and goes at each start, so the pod's shim is found by its child.
eventually pgrep --exact httpd
kept=$(ps -o ppid= -C httpd | tr -d ' ')
must says "^$kept " shims
is_only_kept() { shims; [ "$(shims | cut -d' ' -f1)" = "$kept" ]; }

step "the next server kills it, and no other"
crash_server
abandon first
must says ' -id first ' shims
must k up --runtime containerd --pods-on-exit stop
eventually is_only_kept

step "down leaves none, even while pods start"
must k patch deployment web -p '{"spec": {"replicas": 5, "template": {"spec": {"terminationGracePeriodSeconds": 0}}}}'
abandon second
must k down
eventually not shims

step "down --purge"
abandon third
must says ' -id third ' shims
must k down --purge
eventually not shims
passed

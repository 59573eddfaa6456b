# An agent is cloned and removed, and its node stays one machine.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug a1 0 2; plug a2 0 3
server='s1 server --api-listen 10.9.0.1:6443 --roles store,api,controllers'
sleepers() { [ "$(pgrep --count --full --exact "/bin/sleep $1")" = "$2" ]; }
sleeper() {
    must k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: p$1}, spec: {nodeName: a1, terminationGracePeriodSeconds: 1,
      containers: [{name: c, image: host, command: [/bin/sleep, '$1']}]}}"
}
start $server
start a1 $(invitation agent)
cp -a "$T/a1" "$T/a2"
eventually k get serviceaccount default
sleeper 1001; eventually sleepers 1001 1

step "a clone runs nothing, and status names it"
launch a2 agent
eventually fails_with 'two machines claim to be node a1: 10.9.0.2 has it, and 10.9.0.3 is refused' k status
must sleepers 1001 1
stop a2

step "a new token overrides a removal that the agent has missed"
stop a1
must k node remove a1 --force --timeout 1s
start a1 $(invitation agent)
eventually ready_nodes 1
eventually sleepers 1001 0
passed

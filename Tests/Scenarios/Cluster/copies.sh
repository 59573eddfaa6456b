# Machines are cloned, reverted and removed, and each node stays one machine that follows the store.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug a1 0 2; plug a2 0 3
server='s1 server --api-listen 10.9.0.1:6443 --roles store,api,controllers'
sleepers() { [ "$(pgrep --count --full --exact "/bin/sleep $1")" = "$2" ]; }
sleeper() {
    must k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: p$1}, spec: {nodeName: a1, terminationGracePeriodSeconds: 1,
      containers: [{name: c, image: host, command: [/bin/sleep, '$1']}]}}"
}
revert() { stop s1; rm -r "$T/s1"; cp -a "$T/snapshot" "$T/s1"; start $server; }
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

step "a reverted store overtakes its old revision before the agent is back"
stop s1; cp -a "$T/s1" "$T/snapshot"; start $server
sleeper 1002; eventually sleepers 1002 1
ip link set to-a1 nomaster
revert
sleeper 1003
printf -- '---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: c%s}}\n' $(seq 100) > "$T/filler"
must k create -f "$T/filler"
ip link set to-a1 master link0
eventually sleepers 1003 1
eventually sleepers 1002 0

step "the agent's token brings it back to a CA from before a rotation"
must k certificate rotate ca
eventually k certificate rotate ca --finish
revert
eventually sleepers 1003 0
must sleepers 1001 1

step "a new token overrides a removal that the agent has missed"
stop a1
must k node remove a1 --force --timeout 1s
start a1 $(invitation agent)
eventually ready_nodes 1
eventually sleepers 1001 0
passed

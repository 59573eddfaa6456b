# bash faults.sh PATH/TO/keelson SECONDS [SEED]: requests and streams to a model from three nodes,
# while it is rolled out and scaled, and nodes and gateways fail.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1 a2
# The script asks for a restart through a file, since only this shell knows the nodes' processes.
RUNTIME=containerd run_python faults "${2:?SECONDS}" "${3:-$RANDOM}" &
script=$!
while kill -0 $script 2> /dev/null; do
    if [ -s "$T/restart" ]; then
        name=$(cat "$T/restart")
        stop "$name" -KILL
        if [ "$name" = s1 ]; then
            start s1 server --api-listen 10.9.0.1:6443 --runtime containerd
        else
            start "$name" $(invitation agent)
        fi
        rm "$T/restart"
    fi
    sleep 0.3
done
wait $script || fail "faults.py: $(k get modeldeployments -o wide)"
passed

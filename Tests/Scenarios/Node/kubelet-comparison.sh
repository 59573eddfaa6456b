# bash kubelet-comparison.sh KEELSON FIRST COUNT: seeded pods run on an agent and on a stock kubelet of one cluster, and must fare alike.
# Both are killed and started again under the pods of every second batch.
TIME_LIMIT=${TIME_LIMIT:-7200}
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/joined-kubelet.sh"
plug a1 0 3
start a1 $(invitation agent)
eventually k image import --data-dir "$T/a1" "$T/hello.tar"
eventually ready_nodes 2
differs='' batches=0
for ((first = $2; first < $2 + $3; first += 16)); do
    last=$((first + 15 < $2 + $3 ? first + 15 : $2 + $3 - 1))
    step "seeds $first to $last"
    run_python kubelet_comparison start $first $last || differs=yes
    must kill -0 "$KUBELET"
    if ((batches++ % 2)); then
        kill -KILL "$KUBELET"; stop a1 -KILL
        start_kubelet; start a1 agent --runtime containerd
    fi
    run_python kubelet_comparison stop $first $last || differs=yes
done
[ -z "$differs" ] || fail "the agent differs from the kubelet"
passed

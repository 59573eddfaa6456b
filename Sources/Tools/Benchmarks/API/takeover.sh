# bash takeover.sh PATH/TO/keelson: three servers without nodes, for takeover.py.
. "$(dirname "$0")/../../../../Tests/Scenarios/Harness/machines.sh"
echo 'conformance,admin,1,system:masters' > "$T/tokens"
FLAGS=(--roles 'store,api,controllers' --token-auth-file "$T/tokens")
export KUBECONFIG=$T/s1/kubeconfig
for number in 1 2 3; do plug "s$number" 0 "$number"; done
start s1 server --api-listen 10.9.0.1:6443 "${FLAGS[@]}"
for name in s2 s3; do start "$name" $(invitation server) "${FLAGS[@]}"; done
must k create deployment web --image web --replicas 0

holder() { at "$1" get lease keelson-controllers -n kube-system -o 'jsonpath={.spec.holderIdentity}' | cut -d_ -f1; }
has_pods() { [ "$(at "$1" get pods -o name | wc -l)" = "$2" ]; }
for round in 1 2 3 4 5; do
    # A server that has just started is not yet known to be alive.
    sleep "4.$((RANDOM % 10))"
    active=$(holder 10.9.0.1)
    other=10.9.0.$((${active#s} % 3 + 1))
    began=$(date +%s%3N)
    stop "$active" -KILL
    eventually at "$other" scale deployment web --replicas "$round"
    eventually has_pods "$other" "$round"
    echo $(($(date +%s%3N) - began)) >> "$T/milliseconds"
    start "$active" server --api-listen "10.9.0.${active#s}:6443" "${FLAGS[@]}"
done
PYTHONPATH=$ROOT/Tests/API/APIEndToEndTests/Python/conformance run_python takeover $(cat "$T/milliseconds") || fail takeover.py

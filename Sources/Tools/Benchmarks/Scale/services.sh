# bash services.sh PATH/TO/keelson COUNT...: runs services.py beside a node on the pod network.
. "$(dirname "$0")/../../../../Tests/Scenarios/Harness/harness.sh"
neighbour
echo token,admin,1,system:masters > "$T/tokens"
must k up --runtime containerd --token-auth-file "$T/tokens"
eventually test -f "$DATA/node/cni/10-keelson.conflist"
run_python services "$(server_pid)" "${@:2}" || fail services.py

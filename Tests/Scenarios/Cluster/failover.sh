# The server that leads the store and runs the controllers is killed. The others take over before its Lease has expired,
# although the election timeout is longer than that.
. "$(dirname "$0")/../Harness/machines.sh"
export ETCD_ELECTION_TIMEOUT=20000 KUBECONFIG=$T/s1/kubeconfig
for number in 1 2 3; do plug "s$number" 0 "$number"; done
start s1 server --api-listen 10.9.0.1:6443 --roles store,api,controllers
for name in s2 s3; do start "$name" $(invitation server) --roles store,api,controllers; done
lease() { at 10.9.0.2 get lease keelson-controllers -n kube-system -o "jsonpath={.spec.$1}"; }
has_pods() { [ "$(at 10.9.0.2 get pods -o name | wc -l)" = "$1" ]; }
must k create deployment web --image web
eventually has_pods 1
# The followers have each seen a renewal since they connected.
for _ in 1 2 3; do renewal=$(lease renewTime); eventually not says "$renewal" lease renewTime; done
must says '^s1_' lease holderIdentity

step "a write waits for the next leader, and the controllers follow"
renewal=$(lease renewTime)
stop s1 -KILL
must at 10.9.0.2 scale deployment web --replicas 3
eventually has_pods 3
must says '^s[23]_' lease holderIdentity
must test $(($(date +%s --date "$(lease acquireTime)") - $(date +%s --date "$renewal"))) -lt 15
passed

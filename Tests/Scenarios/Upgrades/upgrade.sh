# upgrade.sh KEELSON HISTORY RELEASED: a rolling upgrade of three servers, under writers and watchers.
. "$(dirname "$0")/../Harness/machines.sh"
HISTORY=$2 RELEASED=$3
flags() {
    echo "--name m$1 --api-listen 10.9.0.$1:6443 --listen-client-urls http://10.9.0.$1:2379" \
        "--advertise-client-urls http://10.9.0.$1:2379 --listen-peer-urls http://10.9.0.$1:2380" \
        "--initial-advertise-peer-urls http://10.9.0.$1:2380" \
        "--initial-cluster m1=http://10.9.0.1:2380,m2=http://10.9.0.2:2380,m3=http://10.9.0.3:2380"
}
for n in 1 2 3; do plug s$n 0 $n; PROGRAM=$RELEASED launch s$n server $(flags $n); done
for n in 1 2 3; do await s$n; cp "$T/s$n/kubeconfig" "$T/old$n"; done
must k create deployment nap --image host --replicas 3 -- sleep 9999
must k rollout status deployment/nap --timeout="${PATIENCE}s"
running() { ps -e -o pid=,args= | grep ' sleep 9999$' | grep -v keelson; }
before=$(running)
mkfifo "$T/faults"; "$HISTORY" http://10.9.0.{1,2,3}:2379 < "$T/faults" > "$T/verdict" 2>&1 & recorder=$!
exec 8> "$T/faults"
for n in 1 2 3; do
    step "upgrading s$n"
    sleep 2; stop s$n; start s$n server $(flags $n) 8>&-
    for m in 1 2 3; do eventually k get deployment nap --kubeconfig "$T/old$m"; done
done
exec 8>&-; wait $recorder; verdict=$?; cat "$T/verdict"
must test $verdict = 0
must test -n "$before" -a "$before" = "$(running)"
kubectl=$ROOT/.build/tools/kubectl/bin/kubectl
for n in 1 2 3; do
    must "$kubectl" get deployment nap --kubeconfig "$T/old$n"
    for client in "$KEELSON" "$kubectl"; do
        must "$client" logs deployment/nap --kubeconfig "$T/s3/kubeconfig" --server https://10.9.0.$n:6443
    done
done
passed

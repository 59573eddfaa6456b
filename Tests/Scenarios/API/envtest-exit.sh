# envtest's API server exits when it is stopped together with its store, while its controllers are starting.
. "$(dirname "$0")/../Harness/harness.sh"
cd "$T" || exit
export KEELSON_ENVTEST=garbage-collector,namespace
assets=$(k envtest bin)
echo 'token,admin,1,system:masters' > tokens
for _ in $(seq 60); do
    rm -rf etcd keelson
    "$assets/etcd" --data-dir=etcd --listen-client-urls=http://127.0.0.1:3379 --advertise-client-urls=http://127.0.0.1:3379 2> etcd.log &
    store=$!
    "$assets/kube-apiserver" --etcd-servers=http://127.0.0.1:3379 --secure-port=3443 --cert-dir=. --token-auth-file=tokens 2> api.log &
    server=$!
    eventually curl -fsk -H 'Authorization: Bearer token' https://127.0.0.1:3443/api/v1/namespaces/default
    kill "$store" "$server"
    must timeout 60 tail --sleep-interval 0.05 --pid "$server" --follow /dev/null
    wait "$store" "$server"
    must not grep 'Cannot schedule' api.log
done
passed

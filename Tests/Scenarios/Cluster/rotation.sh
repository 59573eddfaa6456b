# The CAs and the token key of a running cluster are replaced.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug s2 0 2; plug a1 0 3; plug s3 0 5
export ETCD_ELECTION_TIMEOUT=3000
start s1 server --api-listen 10.9.0.1:6443
JOIN=$(invitation agent)
start s2 $(invitation server); start a1 $JOIN; start s3 $(invitation server)
eventually ready_nodes 4
for node in s2 a1; do
    eventually k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: on-$node}, spec: {nodeName: $node, containers: [{name: c, image: host, command: [sleep, "9999"]}]}}
END
done
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
containers() { field pods '.items[*].status.containerStatuses[*].containerID'; }
BEFORE=$(containers)
cp "$KUBECONFIG" "$T/first"; cp "$T/s1/pki/ca.crt" "$T/first.crt"
eventually says '^a1 +client +20.* 36[45]d' k certificate list
must grep -E '^s2 +peer +20' "$T/heard"
must fails_with 'expected ca or token-key' k certificate rotate peer
must fails_with 'no rotation is under way' k certificate rotate ca --finish
grep -oP 'client-(certificate|key)-data: \K.*' "$T/first" | while read -r part; do base64 -d <<< "$part"; done > "$T/admin.pem"
token() {
    $CURL --cacert "$T/first.crt" --cert "$T/admin.pem" -H 'Content-Type: application/json' -d '{"spec": {}}' \
        https://10.9.0.1:6443/api/v1/namespaces/default/serviceaccounts/default/token | grep -oP '"token":"\K[^"]+' > "$T/$1"
}
# accepts TOKEN SERVER: as a pod that has read the first CA at its start.
accepts() { $CURL --cacert "$T/first.crt" -H "Authorization: Bearer $(cat "$T/$1")" "https://10.9.0.$2:6443/api"; }

must k snapshot save "$T/before.snapshot"

step "the token key"
must token old
must k certificate rotate token-key
must token new
for n in 1 2; do must accepts old $n; eventually accepts new $n; done
must fails_with 'not finished' k certificate rotate token-key
must fails_with '6[01] more minutes' k certificate rotate token-key --finish
must k certificate rotate token-key --finish --force
for n in 1 2; do eventually fails_with 401 accepts old $n; must accepts new $n; done

step "the CAs, while the agent and a server are away"
must openssl x509 -in "$T/s1/pki/peer-ca.crt" -key "$T/s1/pki/peer-ca.key" -days 30 -out "$T/first-peer.crt"
cp "$T/first-peer.crt" "$T/s1/pki/peer-ca.crt"
eventually fails_with "CA of the store's members expires" k status
stop a1; stop s3
creates k create configmap has-leader
must k certificate rotate ca
must not cmp -s "$T/first.crt" "$T/s1/pki/ca.crt"
eventually cmp "$T/s1/pki/ca.crt" "$T/s2/pki/ca.crt"
for n in 1 2; do eventually at 10.9.0.$n get nodes; must at 10.9.0.$n get nodes --kubeconfig "$T/first"; done
must fails_with 'no certificate of the new CA yet: a1' k certificate rotate ca --finish
start a1 $JOIN
eventually fails_with 'store members .* yet: s3\.' k certificate rotate ca --finish
start s3 server
# Each of these keeps one connection, with a certificate of the first CA.
pollers=
for version in 1.1 2; do
    curl --silent --http$version --rate 2/s --cacert "$T/first.crt" --cert "$T/admin.pem" --output /dev/null \
        --write-out '%{stderr}%{http_code} %{num_connects}\n' 'https://10.9.0.1:6443/api?n=[1-2000]' 2> "$T/polls-$version" &
    pollers+=" $!"
    eventually grep -x '200 0' "$T/polls-$version"
done
eventually says 'no longer accepts your kubeconfig' k certificate rotate ca --finish --kubeconfig "$T/first"
for version in 1.1 2; do eventually grep '^401' "$T/polls-$version"; done
kill $pollers
has_only_new() { [ "$(grep -c BEGIN "$T/$1/pki/peer-ca.crt")" = 1 ] && cmp "$T"/{s1,$1}/pki/peer-ca.crt; }
for node in s1 s2 s3; do
    eventually has_only_new $node
    must openssl verify -CAfile "$T/s1/pki/peer-ca.crt" "$T/$node/pki/peer.crt"
    must fails_with 'verification failed' openssl verify -CAfile "$T/first-peer.crt" "$T/$node/pki/peer.crt"
done
for n in 1 2; do
    eventually fails_with 'Unauthorized|logged in' at 10.9.0.$n get nodes --kubeconfig "$T/first"
    must accepts new $n
    for node in s2 a1; do eventually at 10.9.0.$n exec on-$node -- true; done
done
has_new_bundle() { [ "$(field configmap/kube-root-ca.crt '.data.ca\.crt')" = "$(cat "$T/s1/pki/ca.crt")" ]; }
eventually has_new_bundle
eventually not says previous k certificate list

step "all start again with the flags that they had, and a new agent joins"
stop a1; stop s2; stop s3
start s2 server; start s3 server; start a1 $JOIN
must not grep 'cannot join' "$T/a1.log"
plug a2 0 4; start a2 $(invitation agent)
eventually ready_nodes 5
eventually k exec on-a1 -- true
eventually k endpoint health --cluster
must test "$(containers)" = "$BEFORE"

step "a server follows a restore from before the rotation"
stop s1; stop s2; stop s3
rm -r "$T/s1/"{member,pki,cluster.json,kubeconfig}
start s1 server --api-listen 10.9.0.1:6443 --restore-from "$T/before.snapshot"
start s2 $(invitation server)
must grep 'joining it again' "$T/s2.log"
eventually at 10.9.0.2 get nodes
passed

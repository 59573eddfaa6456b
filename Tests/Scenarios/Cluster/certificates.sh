# An operator's own CA, --tls-san, and servers that had a CA each.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug s2 0 2
authority() {
    mkdir -p "$T/$1/pki"
    must openssl req -x509 -nodes -days "$2" -subj '/C=DE/O=Example/CN=Example CA' \
        -keyout "$T/$1/pki/ca.key" -out "$T/$1/pki/ca.crt" -newkey "${@:3}"
}

step "wrong files and flags"
refused 'invalid --tls-san' s1 server --tls-san 'a b'
authority s1 999 rsa:2048; authority s2 999 rsa:2048
cp "$T/s2/pki/ca.key" "$T/s1/pki/"
refused 'key does not match' s1 server
rm "$T/s1/pki/ca.key"
refused 'needs its key' s1 server

for kind in rsa:2048 'ec -pkeyopt ec_paramgen_curve:secp384r1'; do
    step "a CA of $kind"
    rm -rf "$T/s1"; authority s1 30 $kind
    start s1 server --api-listen 10.9.0.1:6443 --tls-san api.example,203.0.113.9 --roles store,api
    must k get namespace default
    for name in api.example 203.0.113.9; do must k get namespace default --tls-server-name $name; done
    must fails_with 'other.example' k get namespace default --tls-server-name other.example
    eventually says 'the CA expires at .*--replace-cluster-ca' k status
    [ "$kind" = rsa:2048 ] || eventually says CertificateExpiring k get events
    [ "$kind" = rsa:2048 ] || eventually says 'keelson_problem.*CertificateExpiring.* 1' k get --raw /metrics
    stop s1
done

step "static flags, and a CA on each server"
rm -rf "$T/s1" "$T/s2"
for n in 1 2; do
    start s$n server --api-listen 10.9.0.$n:6443 --roles store,api
    cp "$T/s$n/kubeconfig" "$T/old$n"; stop s$n; rm -r "$T/s$n/member"
done
for n in 1 2; do
    launch s$n server --name m$n --api-listen 10.9.0.$n:6443 --roles store,api \
        --listen-peer-urls http://10.9.0.$n:2380 --initial-advertise-peer-urls http://10.9.0.$n:2380 \
        --initial-cluster m1=http://10.9.0.1:2380,m2=http://10.9.0.2:2380
done
await s1; await s2
kubectl=$(find "$ROOT/.build/tools/kubectl/" -type f -name kubectl | head -n 1)
for client in "$KEELSON" "$kubectl"; do
    for n in 1 2; do
        eventually "$client" get namespace default --kubeconfig "$T/old$n"
        for m in 1 2; do
            eventually "$client" get namespace default --kubeconfig "$T/s$n/kubeconfig" --server https://10.9.0.$m:6443
        done
    done
done
passed

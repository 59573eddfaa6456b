# A tenant's pods on an agent get certificates from a signer, and the fields that need containerd 2 work or say so.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1
import_hello
tenant shop
shop() { as_tenant shop k "$@"; }
# pod NAME VOLUME [SPEC] [MOUNT]
pod() {
    shop apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {nodeSelector: {kubernetes.io/hostname: a1},
        terminationGracePeriodSeconds: 0, volumes: [{name: v, $2}], ${3:+$3,}
        containers: [{name: c, image: 'localhost/hello:1', volumeMounts: [{name: v, mountPath: /v, readOnly: true, ${4:-}}]}]}}"
}
projection() { echo "projected: {sources: [{podCertificate: {signerName: example.org/pods, keyType: $1,
    credentialBundlePath: bundle.pem, keyPath: tls.key, certificateChainPath: tls.crt, ${2:-}}}]}"; }
requests() { k get podcertificaterequests -n shop --field-selector "spec.podName=$1" -o name; }
newest() { k get podcertificaterequests -n shop --field-selector "spec.podName=$1" --sort-by .metadata.creationTimestamp -o name | tail -n 1; }
time_in() { date -u -d "$1" +%FT%TZ; }
# answer POD TYPE [FIELDS]
answer() {
    k patch -n shop "$(newest "$1")" --subresource status --type merge -p "{\"status\": {${3:+$3,}
        \"conditions\": [{\"type\": \"$2\", \"status\": \"True\", \"reason\": \"Test\", \"message\": \"no entry\", \"lastTransitionTime\": \"$(time_in now)\"}]}}"
}
# sign POD REFRESH [FLAG...]: the certificate is in $T/POD.crt.
sign() {
    eventually says req- requests "$1"
    k get -n shop "$(newest "$1")" -o 'jsonpath={.spec.stubPKCS10Request}' | base64 -d > "$T/request"
    must openssl x509 -req -inform DER -in "$T/request" -subj "/CN=$1" -CA "$T/s1/pki/ca.crt" -CAkey "$T/s1/pki/ca.key" -days 1 -out "$T/$1.crt" "${@:3}"
    must answer "$1" Issued "\"certificateChain\": \"$(sed -z 's/\n/\\n/g' "$T/$1.crt")\", \"notBefore\": \"$(time_in '1 hour ago')\",
        \"beginRefreshAt\": \"$(time_in "$2")\", \"notAfter\": \"$(time_in '2 hours')\""
}
mounts() { shop exec "$1" -- cat /v/tls.crt | cmp - "$T/$1.crt"; }
waits_for() { says "$2" shop get pod "$1" -o 'jsonpath={..waiting.message}'; }

step "each type of key"
must fails_with 'must be >= 3600' pod short "$(projection ED25519 'maxExpirationSeconds: 3599')"
must fails_with 'Unsupported value: "DSA"' pod odd "$(projection DSA)"
types=(ED25519 ECDSAP256 ECDSAP384 ECDSAP521 RSA3072 RSA4096)
for type in "${types[@]}"; do must not says Warning pod "${type,,}" "$(projection "$type" 'userAnnotations: {example.org/path: web}')"; done
eventually says 'waiting for signer example.org/pods' shop get events
for name in "${types[@],,}"; do sign "$name" '1 hour'; done
for name in "${types[@],,}"; do
    eventually mounts "$name"
    must cmp <(shop exec "$name" -- cat /v/bundle.pem | openssl pkey -pubout) <(openssl x509 -in "$T/$name.crt" -noout -pubkey)
done
must says '^a1 default 86400 web$' k get -n shop "$(newest ed25519)" \
    -o 'jsonpath={.spec.nodeName} {.spec.serviceAccountName} {.spec.maxExpirationSeconds} {.spec.unverifiedUserAnnotations.*}'
must fails_with 'immutable after' answer ed25519 Denied

step "a denial, and a certificate for another key"
must pod denied "$(projection ED25519)"
eventually says req- requests denied
must answer denied Denied
eventually says 'as Denied \(Test: no entry\)' shop get events
must k delete -n shop "$(newest denied)"
openssl pkey -in "$T/shop.key" -pubout -out "$T/other.pub"
sign denied '1 hour' -force_pubkey "$T/other.pub"
eventually says "is not for the pod's key" shop get events
must says Pending shop get pod denied -o 'jsonpath={.status.phase}'

step "a renewal across a restart of the agent"
must pod renewed "$(projection ECDSAP256)"
sign renewed '20 seconds'
eventually mounts renewed
first=$(requests renewed)
stop a1 -KILL; start a1 agent --runtime containerd
eventually not says "$first" newest renewed
eventually mounts renewed
sign renewed '1 hour'
eventually mounts renewed
eventually not says "$first" requests renewed
must says '^1$' grep -c . <(requests ed25519)

step "a node asks only for its own pods' signers, and requests go with their pod"
k get -n shop "$(newest ed25519)" -o json | python3 -c 'import json, sys
request = json.load(sys.stdin)
print(json.dumps({**request, "metadata": {"generateName": "req-"}, "status": {}}))' > "$T/forged.json"
as_node() { sed "$2" "$T/forged.json" | k create -n shop -f - --validate=false --as "system:node:$1" --as-group system:nodes; }
must fails_with 'in its own name' as_node s1 ''
must fails_with 'mounts no certificate of this signer' as_node a1 's|example.org/pods|example.org/admins|'
must shop delete pod ed25519
eventually not says req- requests ed25519

step "supplementalGroupsPolicy and recursiveReadOnly"
must pod strict 'emptyDir: {}' 'securityContext: {runAsUser: 1000, runAsGroup: 2000, supplementalGroups: [3000], supplementalGroupsPolicy: Strict}'
for mode in Enabled IfPossible; do must pod "${mode,,}" 'emptyDir: {}' '' "recursiveReadOnly: $mode"; done
reported() { shop get pod "$1" -o 'jsonpath={.status.phase} {.status.containerStatuses[0].volumeMounts[0].recursiveReadOnly}'; }
if containerd --version | grep -qE ' v?1\.'; then
    eventually waits_for strict 'Strict needs containerd 2.0'
    eventually waits_for enabled 'Enabled needs containerd 2.0'
    eventually says '^Running Disabled$' reported ifpossible
else
    for name in enabled ifpossible; do eventually says '^Running Enabled$' reported $name; done
    eventually says '^1000 2000 \[2000,3000\]$' shop get pod strict -o 'jsonpath={..linux.uid} {..linux.gid} {..linux.supplementalGroups}'
    must says '^true true' field node/a1 '.status.features.supplementalGroupsPolicy} {..recursiveReadOnlyMounts'
fi
passed

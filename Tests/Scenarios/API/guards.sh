# Encryption at rest, the audit log, and control characters.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug s2 0 2
# keys NAME...: an EncryptionConfiguration whose first key writes.
keys() {
    local list='' name
    for name in "$@"; do list="$list{name: ${name%-*}, secret: $(printf %32s "$name" | base64)},"; done
    echo "{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources:
        [{resources: [secrets], providers: [{aesgcm: {keys: [$list]}}]}]}" > "$T/keys"
}
server="s1 server --api-listen 10.9.0.1:6443 --roles store,api --listen-client-urls http://10.9.0.1:2379"
encrypted="$server --encryption-provider-config $T/keys"
stored() { ETCDCTL_API=3 etcdctl --endpoints 10.9.0.1:2379 get --prefix "$1" | tr -d '\0'; }
rewritten() { eventually grep -q 'all stored values use the first provider' "$T/s1.log"; }

step "encryption is turned on"
start $server
must k create secret generic early --from-literal word=swordfish
must says c3dvcmRmaXNo stored /registry/core/secrets/
stop s1
keys one; start $encrypted; rewritten
must k create secret generic late --from-literal word=swordfish
must not says 'c3dvcmRmaXNo|PRIVATE KEY' stored /
must says c3dvcmRmaXNoc3dvcmRmaXNo k get secrets -o 'jsonpath={range .items[*]}{.data.word}{end}'
refused 'same --encryption-provider-config' s2 $(invitation server)
stop s1

step "a missing or wrong key is refused; rotation"
refused 'encrypted with key .*one.*not in --encryption-provider-config' $server
keys one-wrong; refused 'secret of key .*one.* is wrong' $encrypted
keys two one; start $encrypted; rewritten; stop s1
keys two; start $encrypted --audit-log-path "$T/audit"
must says c3dvcmRmaXNo field secret/early .data.word

step "the audit log"
must fails_with Forbidden k get secret late --as jane
must k create secret generic audited --from-literal word=swordfish
eventually python3 -IS - "$T/audit" <<'END'
import json, sys
text = open(sys.argv[1]).read()
assert "c3dvcmRmaXNo" not in text
events = [json.loads(line) for line in text.splitlines()]
assert all(e["apiVersion"] == "audit.k8s.io/v1" and e["level"] == "Metadata" for e in events)
ours = [e for e in events if e["user"].get("username") == "kubernetes-admin"]
assert all(e["sourceIPs"] == ["10.9.0.254"] for e in ours)
seen = {(e["verb"], e.get("objectRef", {}).get("resource"), e["responseStatus"]["code"],
         e.get("impersonatedUser", {}).get("username")) for e in ours}
assert {("get", "secrets", 403, "jane"), ("create", "secrets", 201, None)} <= seen, seen
END

step "control characters"
must k create -f - <<< '{"apiVersion": "v1", "kind": "Event", "metadata": {"name": "e", "annotations":
    {"a": "\u001b[2Jx"}}, "involvedObject": {"kind": "Secret", "name": "late", "namespace": "default"},
    "reason": "R\u001b]0;t\u0007", "message": "one\u001b[31m\rtwo\u009b", "type": "Warning"}'
for command in 'get events' 'get events -o wide' events 'describe event e' 'describe secret late' status \
    'get event e -o yaml' 'get event e -o custom-columns=M:.message'; do
    k $command > "$T/shown" 2>&1
    must not grep -P '[\x00-\x08\x0b-\x1f\x9b]' "$T/shown"
done
must says 'one\^' k get events
passed

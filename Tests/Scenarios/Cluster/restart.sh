# A server restarts with large objects and a small memory limit, and its agent resumes its TLS session.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1 -- --process-memory-limit 96Mi
restart() { stop s1 -KILL; start s1 server --api-listen 10.9.0.1:6443 --runtime containerd --process-memory-limit 96Mi; }

step "sessions outlast a crash: only this script makes full handshakes"
tenant ann
must k create clusterrolebinding ann --clusterrole cluster-admin --user ann
handshakes() { $CURL --insecure --cert "$T/ann.crt" --key "$T/ann.key" https://10.9.0.1:6443/metrics | grep ^apiserver_tls_handshakes; }
has_resumed() { calls=$((calls + 1)); says 'true"} [1-9]' handshakes; }
# A connection that begins between another's handshake and its new ticket has none.
for attempt in 1 2 3 none; do
    [ $attempt != none ] || fail "the agent made a full handshake, beside our $calls: $(cat "$T/heard")"
    restart
    calls=0
    eventually has_resumed
    [ "$(awk '/false/ { print $2 }' "$T/heard")" -gt $calls ] || break
done

step "large objects"
must k apply -f - <<END
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: reports.example.org}, spec: {group: example.org,
  scope: Namespaced, names: {kind: Report, plural: reports}, versions: [{name: v1, served: true, storage: true,
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
END
eventually k get reports
python3 - > "$T/objects.json" <<END
import json
for number in range(100):
    named = {"metadata": {"name": f"o-{number}"}}
    print(json.dumps({"apiVersion": "v1", "kind": "Secret", **named, "data": {"release": "eHh4" * 250_000}}))
    print(json.dumps({"apiVersion": "example.org/v1", "kind": "Report", **named, "findings": [{"a": [1]}] * 10_000}))
END
split --lines 20 "$T/objects.json" "$T/part-"
for part in "$T"/part-*; do must k create -f "$part"; done
restart

step "the garbage collector sees changes that it does not cache"
must k patch report o-1 --type merge -p "{\"metadata\": {\"ownerReferences\": [{\"apiVersion\": \"v1\", \"kind\": \"Secret\",
    \"name\": \"o-1\", \"uid\": \"$(field secret/o-1 .metadata.uid)\"}]}}"
must k label report o-1 seen=yes
must k delete secret o-1
eventually fails_with 'not found' k get report o-1
eventually k status
passed

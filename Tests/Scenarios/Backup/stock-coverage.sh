# What a recording says that it covers: after an upgrade, a restart and a crash, beside a conversion webhook that is down, and of a resource
# without `watch`.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-helpers.sh"
stock_api
cd "$T" || fail "no directory"
tar xf "$ROOT/Tests/CLI/EndToEndTests/Released/7364003/recording.tar.xz"
saved() { k "$@" --from recording --encryption-key-file recording.key; }
colour() { saved get configmap settings -o 'jsonpath={.data.colour}' "$@"; }
resume() {
    : > recorder.log
    record recording --encryption-key-file recording.key
    eventually grep 'listed the cluster' recorder.log
}

step "a recording of release 7364003 is continued"
# This makes it the cluster that was recorded.
must etcdctl put /registry/namespaces/kube-system "$(saved get namespace kube-system -o json 2> /dev/null | grep -v resourceVersion)"
must k create configmap settings --from-literal=colour=green
resume
eventually says '^green$' colour
must says '^red$' colour --at "$(cat recording.moment)"
must says '^1$' sh -c 'ls recording/segments | wc -l'
eventually saved backup status
must k snapshot verify recording --encryption-key-file recording.key

step "a recorder that stops covers the time until then, and the next one checks by metadata"
eventually grep 'compared the recording' recorder.log
eventually not says ' on$' saved backup status
sleep 8
good=$(moment)
end "$RECORDER"
must not says Warning colour --at "$good"
resume
eventually grep 'compared the recording' recorder.log
must not grep -E 'readInFull\W+[1-9]' recorder.log

step "a resource without watch is named"
must openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=extension -addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out tls.crt
serve() { python3 -B "$HERE/extension_server.py" tls.crt tls.key 2> extension.out & server=$!; disown; }
serve
schema='served: true, schema: {openAPIV3Schema: {type: object}}'
must k create -f - <<END
{apiVersion: v1, kind: Service, metadata: {name: notes}, spec: {type: ExternalName, externalName: 127.0.0.1}}
---
{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.example.net}, spec: {group: example.net, version: v1,
 groupPriorityMinimum: 1, versionPriority: 1, insecureSkipTLSVerify: true, service: {namespace: default, name: notes, port: 8443}}}
---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.org}, spec: {group: example.org,
 scope: Namespaced, names: {kind: Widget, plural: widgets}, versions: [{name: v1, storage: true, $schema}, {name: v2, storage: false, $schema}],
 conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {url: 'https://127.0.0.1:8443', caBundle: $(base64 -w0 tls.crt)}}}}}
END
eventually says 'Not recorded: notes.example.net: the server cannot watch it' saved backup status
must k delete apiservice v1.example.net

step "what is created while a conversion webhook is down is in a gap, and is recorded later"
widget() { creates k create -f - <<< "{apiVersion: example.org/v1, kind: Widget, metadata: {name: $1}}"; }
widget first
eventually says widget/first saved history
end "$server"
widget second
missed=$(moment)
PATIENCE=$((PATIENCE + 60)) eventually fails_with 'cannot read widgets.example.org' saved backup status
must says 'has a gap.*widgets' colour --at "$missed"
must saved get widget first
serve
eventually saved get widget second
eventually saved backup status

step "a recorder that is killed beside a silent server claims nothing of that time"
kill -STOP "$API"
silent=$(moment)
sleep 7
end "$RECORDER" -KILL
eventually says 'has a gap' colour --at "$silent"
kill -CONT "$API"
passed

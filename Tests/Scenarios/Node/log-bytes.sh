# bash log-bytes.sh KEELSON: the logs of the same pod on an agent and on a stock kubelet have the same bytes, with every option.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/joined-kubelet.sh"
plug a1 0 3
start a1 $(invitation agent)
eventually k image import --data-dir "$T/a1" "$T/hello.tar"
eventually ready_nodes 2
# Among 300 times, some end in a zero. A line of 40 kB is stored in parts, and the last one has no end.
SCRIPT='seq 300; printf "%40000s\n" long; printf "\n\r\n\377\000 bytes\r\n  spaces  \n"; sleep 1; echo error >&2; sleep 1; printf "a\nb\nopen"'
for node in stock a1; do
    must k run "done-$node" --image localhost/hello:1 --restart Never --overrides '{"spec": {"nodeName": "'$node'"}}' -- sh -c "$SCRIPT"
    must k run "again-$node" --image localhost/hello:1 --overrides '{"spec": {"nodeName": "'$node'", "terminationGracePeriodSeconds": 0, "volumes": [{"name": "v", "emptyDir": {}}], "containers": [{"name": "c", "image": "localhost/hello:1",
        "volumeMounts": [{"name": "v", "mountPath": "/v"}], "command": ["sh", "-c", "[ ! -e /v/ran ] || exec sleep 999; : > /v/ran; seq 5"]}]}}'
done
for node in stock a1; do
    eventually says Succeeded field "pod/done-$node" .status.phase
    eventually says '^1 true' field "pod/again-$node" '.status.containerStatuses[0].restartCount} {.status.containerStatuses[0].ready'
done
# log POD QUERY: the body and the status, with a zero for each digit of a time.
log() {
    curl -s --cacert "$T/s1/pki/ca.crt" -H 'Authorization: Bearer admin' -w '%{http_code}' "https://10.9.0.1:6443/api/v1/namespaces/default/pods/$1/log?$2" |
        python3 -c 'import re, sys; sys.stdout.buffer.write(re.sub(rb"(?m)^\d{4}-\d\d-\d\dT[\d:.]*", lambda time: re.sub(rb"\d", b"0", time[0]), sys.stdin.buffer.read()))'
}
for query in '' timestamps=true follow=true 'follow=true&timestamps=true' tailLines={0,1,2,7,1000} 'tailLines=3&timestamps=true' 'tailLines=0&follow=true' \
    limitBytes={1,10,5000} 'limitBytes=45&timestamps=true' 'limitBytes=3&tailLines=4' sinceSeconds=3600 sinceTime={2000,2100}-01-01T00:00:00Z; do
    must cmp <(log done-stock "$query") <(log done-a1 "$query")
done
for query in '' previous=true 'previous=true&timestamps=true&tailLines=2'; do must cmp <(log again-stock "$query") <(log again-a1 "$query"); done
must says '^0000-00-00T00:00:00\.000000000Z 300$' log done-a1 timestamps=true
passed

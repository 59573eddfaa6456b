# bash logs.sh KEELSON [PREVIOUS]: rsyslog, in a pod that mounts only /var/log, collects every line of another pod across a rotation. A kubelet's
# files stay as they are. With PREVIOUS, the pod starts under that release, and the node is upgraded and goes back.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/images.sh"
mkdir -p /var/log/pods/other_pod_1/c /var/log/containers "$T/in" "$T/out"
echo theirs > /var/log/pods/other_pod_1/c/0.log
ln -s /var/log/pods/other_pod_1/c/0.log /var/log/containers/pod_other_c-1.log
machine_logs() { find /var/log/pods /var/log/containers | sort; }
BEFORE=$(machine_logs)

layer "$TOOLS/rsyslog/usr/sbin/rsyslogd"
cp -r "$TOOLS/rsyslog/usr/lib" "$LAYER/usr/"
cat > "$LAYER/etc/rsyslog.conf" <<'END'
global(workDirectory="/data" maxMessageSize="32k")
module(load="imfile")
template(name="line" type="string" string="%msg:1:60%\n")
input(type="imfile" tag="pod" file="/var/log/containers/writer_default_c-*.log")
action(type="omfile" file="/out/lines" template="line")
END
push collector:1 rsyslogd -n
must skopeo --insecure-policy copy -q --src-tls-verify=false docker://127.0.0.1:5000/library/collector:1 "docker-archive:$T/collector.tar:collector:1"
plug s1 0 1
run_node() { PROGRAM=$1 start s1 server --api-listen 10.9.0.1:6443 --runtime containerd; }
run_node "${2:-$KEELSON}"
eventually k image import --data-dir "$T/s1" "$T/collector.tar"

# pod NAME SCRIPT HOST_PATH:MOUNT_PATH[:READ_ONLY]...
pod() {
    local volumes='' mounts='' index=0 each source target read_only
    for each in "${@:3}"; do
        IFS=: read -r source target read_only <<< "$each"
        volumes+="{name: v$((++index)), hostPath: {path: $source}}," mounts+="{name: v$index, mountPath: $target, readOnly: ${read_only:-false}},"
    done
    eventually k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {terminationGracePeriodSeconds: 0, volumes: [$volumes],
 containers: [{name: c, image: "collector:1", command: [sh, -c, '$2'], volumeMounts: [$mounts]}]}}
END
    must k wait "pod/$1" --for condition=Ready --timeout "${PATIENCE}s"
}
mkfifo "$T/in/pipe"
pod writer 'exec busybox cat 0<> /in/pipe' "$T/in:/in"
# write COUNT: numbered lines of 8 kB.
written=0
write() { seq -f "line-%g $(printf %8000s x)" $((written + 1)) $((written + $1)) > "$T/in/pipe"; written=$((written + $1)); }
has_all() { cmp <("$@" | grep -o 'line-[0-9]*') <(seq -f line-%g $written); }
write 10
ID=$(field pod/writer '.status.containerStatuses[0].containerID') LOGS=/var/log/pods/default_writer_$(field pod/writer .metadata.uid)/c
if [ $# -gt 1 ]; then step "the node is upgraded"; stop s1; write 10; run_node "$KEELSON"; fi

step "the machine and its pods have the usual names"
eventually has_all cat "/var/log/containers/writer_default_c-${ID#*//}.log"
must grep -qE '^[0-9-]{10}T[0-9:.]+(Z|[+-][0-9:]+) stdout F line-1 ' "$LOGS/0.log"
must says "${ID#*//}" ctr --address /run/keelson/containerd.sock --namespace k8s.io containers list
pod narrow 'exec sleep 999' /var/log/pods:/var/log/pods /run/keelson/containerd.sock:/socket
must has_all k exec narrow -- busybox cat "$LOGS/0.log"
must k exec narrow -- sh -c '[ -S /socket ] && [ ! -e /var/log/pods/other_pod_1 ]'

step "a collector follows a rotation"
pod collector 'exec rsyslogd -n' /var/log:/var/log:true "$T/out:/out"
eventually has_all cat "$T/out/lines"
# The last line fills the file, so that the result does not depend on how long rsyslog reads a renamed one.
write 1280
is_full() { eventually has_all cat "$T/out/lines"; [ -e "$LOGS/0.log.1" ] || [ "$(stat -c %s "$LOGS/0.log")" -ge $((10 << 20)) ]; }
until is_full; do write 1; done
eventually test -e "$LOGS/0.log.1" -a -e "$LOGS/0.log"
write 10
eventually has_all cat "$T/out/lines"

if [ $# -gt 1 ]; then
    step "the node goes back, and forward again"
    for program in "$2" "$KEELSON"; do
        stop s1; write 10; run_node "$program"
        eventually has_all k logs writer
        eventually has_all cat "$T/out/lines"
    done
    must says "^$ID 0 0 0\$" field pods '.items[2].status.containerStatuses[0].containerID} {.items[*].status.containerStatuses[0].restartCount'
fi

step "a kubelet's garbage collection takes only links, and so do a deletion and a purge"
must rm -r "${LOGS%/c}" /var/log/containers/writer_*
write 10
eventually has_all cat "$T/out/lines"
must k delete pod narrow
eventually not says narrow machine_logs
eventually not says narrow k exec collector -- busybox ls /var/log/containers /var/log/pods
eventually purge
must test "$(machine_logs)" = "$BEFORE"
must test ! -L /run/keelson/containerd.sock
passed

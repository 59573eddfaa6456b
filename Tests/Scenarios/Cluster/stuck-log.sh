# A server and an agent whose logs are not read go on serving, and count the lines that they drop.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug a1 0 2
mkfifo "$T/pipe"; exec 7<> "$T/pipe"
dd if=/dev/zero of="$T/pipe" bs=1 oflag=nonblock 2> /dev/null
stuck() { become "$@" > "$T/pipe" 2>&1 & PIDS[$1]=$!; disown; }

step "nothing can be logged"
stuck s1 server --api-listen 10.9.0.1:6443 --listen-client-urls http://10.9.0.1:2379 --audit-log-path -
eventually ready_nodes 1
stuck a1 $(invitation agent)
eventually ready_nodes 2
must k defrag
must k create configmap written

step "the audit log's queue overflows"
long=$(head -c 30000 /dev/zero | tr '\0' x)
flood() { curl -sk -o /dev/null "https://10.9.0.1:6443/version?$long=[1-200]" > /dev/null; k get --raw /metrics | grep '^keelson_log_dropped_lines_total [1-9]'; }
eventually flood
must says 'keelson_log_dropped_lines_total [1-9]' $CURL http://10.9.0.1:2379/metrics
stop a1

step "the log is read again"
cat <&7 > "$T/read" & disown
eventually grep -aq 'dropped audit events count=[1-9]' "$T/read"
eventually grep -aq 'ready to serve client requests' "$T/read"
passed

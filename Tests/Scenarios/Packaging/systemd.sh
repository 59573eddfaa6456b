# docs/guides/INSTALLING.md and the restore of RECOVERY.md, with the real package under systemd: install, run, restore, remove.
. "$(dirname "$0")/../Harness/harness.sh"
must make -s -C "$ROOT" package KEELSON="$KEELSON" DESTDIR="$T/package"
. "$SCENARIOS/Harness/systemd-machine.sh"
as_user() { inside setpriv --reuid nobody --regid nogroup --clear-groups env HOME=/tmp "$@"; }
hello_responds() {
    inside $CURL --max-time 5 "http://$(inside keelson get service hello -o 'jsonpath={.spec.clusterIP}')/" |
        grep 'Hello from a container'
}
D=/var/lib/keelson/server
quickstart=/usr/share/doc/keelson/manifests/quickstart

step "install and start"
must inside tee /tmp/keelson.deb < "$T"/package/keelson_*.deb
must says 'up --service' inside dpkg --install /tmp/keelson.deb
must inside systemctl start systemd-journald
must fails_with 'needs root' as_user keelson up --service
must fails_with 'nothing was changed' inside keelson up --service --api-lisen 0.0.0.0:6443
must says 'node .* is ready' inside keelson up --service
must inside keelson up --service store
must inside systemctl is-enabled keelson-server keelson-store
must inside $quickstart/containers/build-image /tmp/hello.tar
must inside keelson image import /tmp/hello.tar
must inside keelson apply -f $quickstart/containers
eventually hello_responds
must says "needs sudo, or a copy of $D/kubeconfig" as_user keelson get nodes
must says 'ermission denied' as_user keelson get nodes --kubeconfig $D/kubeconfig
must says 'keelson down --service server' inside keelson down
must says 'systemd manages this server' inside keelson down --data-dir $D
must says 'cannot listen on 127.0.0.1:6443: [Aa]ddress already in use' inside keelson up

step "the user who ran sudo gets a context"
must inside useradd --create-home jane
must says 'already running' inside env SUDO_UID="$(inside id -u jane)" keelson up --service
must inside setpriv --reuid jane --regid jane --clear-groups env HOME=/home/jane keelson get nodes
must inside sh -c 'rm ~/.kube/config'
must inside keelson get nodes --server https://localhost:6443

step "a pod reaches and verifies the API at its Endpoints"
api=$(inside keelson get endpoints kubernetes -o 'jsonpath={.subsets[0].addresses[0].ip}')
must test "${api%%.*}" != 127
eventually inside keelson exec deployment/hello -- busybox nc -w 3 "$api" 6443 -e busybox true
eventually inside $CURL --cacert $D/pki/ca.crt "https://$api:6443/readyz"

step "status tells of a unit that is disabled, or fails"
pods=$(inside pgrep --exact httpd)
must inside systemctl disable keelson-server
eventually fails_with 'keelson-server is not enabled' inside keelson status
must inside sh -c 'echo KEELSON_FLAGS=--api-lisen > /etc/default/keelson-server; ! systemctl restart keelson-server'
eventually fails_with 'keelson-server fails: .*api-lisen' inside keelson status
must inside keelson up --service --unset api-lisen
eventually inside keelson status

step "flags are remembered, and a start that fails is taken back"
must inside keelson up --service --max-pods 77 --env "NOTE=a 'b' \"c\" \$d"
must fails_with 'did not start: cannot listen on 127.0.0.1:2379' inside keelson up --service --api-listen 127.0.0.1:2379
eventually inside keelson get nodes
must inside ip link add lan up type bridge
must inside sh -c 'ip address add 192.0.2.2/24 dev lan && ip route add default via 192.0.2.1'
must says 'token create --open' inside keelson token create
must says '^sudo keelson up --service agent --join https://192.0.2.2:6443 --token K1' inside keelson token create --open
must says 'server: https://192.0.2.2:6443' inside keelson create kubeconfig --user joe
main=/proc/$(inside systemctl show --property MainPID --value keelson-server)
must says ' --max-pods 77 --api-listen 0.0.0.0:6443 $' inside sh -c "tr '\\0' ' ' < $main/cmdline"
must inside grep -zxF "NOTE=a 'b' \"c\" \$d" "$main/environ"
must fails_with 'runs keelson-server' inside keelson up --service agent

step "pods outlive a restart"
must inside keelson down --service
must fails_with 'keelson-server is stopped' inside keelson status
must inside keelson up --service
eventually hello_responds
must test "$(inside pgrep --exact httpd)" = "$pods"

step "restore the server after the loss of its directory, as the guide says"
# follow NAME: the block of that name in RECOVERY.md.
follow() { must inside sh -ec "cd /tmp; $(sed -n "/^\`\`\`sh $1\$/,/^\`\`\`\$/{/^sudo /s///p}" "$ROOT/docs/guides/RECOVERY.md")"; }
follow backup
must fails_with 'has a store already' inside keelson recover /tmp/cluster.recovery
must inside keelson snapshot save /tmp/server.snapshot
must inside systemctl stop keelson-server
must inside rm -rf $D
follow restore
eventually hello_responds
for pod in $pods; do must inside test ! -e "/proc/$pod"; done

step "restore the server with --restore-from, which a restart does not repeat"
must inside keelson create configmap later
must inside sh -c "echo 'KEELSON_FLAGS=\"--restore-from /tmp/server.snapshot\"' > /etc/default/keelson-server"
must inside systemctl restart keelson-server
must fails_with NotFound inside keelson get configmap later
must inside keelson create configmap later
must inside systemctl restart keelson-server
must inside keelson get configmap later
eventually hello_responds

step "go on with the last server, for one start"
must inside keelson up --service --reset --force-new-cluster
must not says force-new inside sh -c 'cat /etc/default/keelson-server; systemctl cat keelson-server'
must inside keelson get configmap later

step "recover the server from its recovery file, with the image and without the flags"
must inside rm /etc/default/keelson-server
must inside keelson backup now
must inside keelson backup recovery-file /tmp/newer.recovery
must inside systemctl stop keelson-server
must inside rm -rf $D
must says '^Running: [1-9]' inside keelson recover /tmp/newer.recovery
must not grep 'Not running' "$T/heard"
must inside keelson get configmap later
eventually hello_responds

step "restore the store, which runs as another user"
must inside etcdctl put answer 42
must inside keelson snapshot save /tmp/store.snapshot --endpoints 127.0.0.1:2379
must inside systemctl stop keelson-store
must inside mv /var/lib/keelson-store/member /tmp/member.old
must inside keelson snapshot restore /tmp/store.snapshot --data-dir /var/lib/keelson-store
must inside timeout 120 systemctl start keelson-store
must says '^42$' inside etcdctl get answer

step "an upgrade stops nothing; a removal stops everything and keeps the data"
must inside dpkg --install /tmp/keelson.deb
must inside systemctl is-active keelson-server
must inside dpkg --remove keelson
eventually not says 'keelson|containerd|pause|httpd' inside ps -e -o comm=
must fails_with 'does not exist' inside ip link show kbr0
must not says keelson inside find /etc/systemd/system -path '*.wants/*'
must inside test -d $D/member
passed

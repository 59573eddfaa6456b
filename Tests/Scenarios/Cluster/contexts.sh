# The contexts that keelson up adds, which cluster a command reaches, and a further cluster by name.
. "$(dirname "$0")/../Harness/harness.sh"
cd "$T" || exit 1
export PATH=$ROOT/.build/tools/kubectl/bin:$PATH
# reaches NAME COMMAND...: the command's cluster is the one with this namespace.
reaches() { "${@:2}" get namespace "$1"; }

step "the first cluster is selected, and a further one finds its own ports"
must says 'context: +test in .*/.kube/config, selected' k up --cluster test --runtime process
must k create namespace of-test
must says 'keelson-local in .*, not selected' k up --runtime process
must k create namespace of-local
must reaches of-test k --context test
must fails_with NotFound reaches of-local k --context test
must reaches of-local k --kubeconfig .kube/config --context keelson-local
for context in test keelson-local; do eventually k status --context $context; done
must says 'BEGIN EC PRIVATE KEY' sh -c "awk '/client-key-data/ { print \$2; exit }' .kube/config | base64 -d"
must fails_with 'of another cluster' k up --cluster keelson-local
must fails_with 'invalid --cluster' k down --cluster .. --delete

step "an image that the process runtime ignores is warned of"
must says 'Warning: .*on the host, not in the image "busybox"' k run ignored --image busybox --command -- sleep 999
eventually says 'Warning: .*run on the host: default/ignored' k status
must not says Warning k run meant --image host --command -- sleep 999
must k delete pod ignored meant --grace-period 1
must says 'works only on this machine' k create kubeconfig --user jane

step "two files with the same names stay apart"
cp "$DATA/kubeconfig" first; cp .keelson/clusters/test/server/kubeconfig second
must k config rename-context keelson second --kubeconfig second
KUBECONFIG=first:second must reaches of-test k --context second
KUBECONFIG=first:second must reaches of-local k
if command -v kubectl > /dev/null; then
    KUBECONFIG=first:second must k create quota handed-over --hard pods=1 -n of-test --context second
    must reaches of-test kubectl
fi

step "a crash moves no command to another cluster, and down does"
crash_server
must fails_with "refused.*kubeconfig $DATA/kubeconfig, context keelson" k get namespaces
must k down
must reaches of-test k
must not grep keelson-local .kube/config
must says 'The store does not run' k server --data-dir "$DATA" --check

step "a context follows its cluster to a new port"
cp .kube/config copy
must k down --cluster test
must k up --cluster test --runtime process
must reaches of-test k --kubeconfig copy

step "one command removes it"
must k down --cluster test --delete
must not test -e .keelson/clusters/test
must not grep -E 'test|certificate' .kube/config
passed

# The contexts that keelson up adds, which cluster a command reaches, and a further cluster by name.
. "$(dirname "$0")/../Harness/harness.sh"
cd "$T" || exit 1
export PATH=$ROOT/.build/tools/kubectl/bin:$PATH
# reaches NAME COMMAND...: the command's cluster is the one with this namespace.
reaches() { "${@:2}" get namespace "$1"; }
# all_reach NAME: so it is for keelson, for kubectl, for what keelson hands to kubectl, and for the store's commands.
all_reach() {
    must reaches "$1" k
    must reaches "$1" kubectl
    must k create quota "handed-over-$RANDOM" --hard pods=1 -n "$1"
    must k snapshot save "$1.snapshot"
    must k get namespace "$1" --from "$1.snapshot"
    rm "$1.snapshot"
}

step "up selects its cluster, and a further one only if nothing is selected"
must says 'context: +test in .*/.kube/config, selected' k up --cluster test --runtime process
must k create namespace of-test
must says 'keelson-local in .*, selected in place of test' k up --runtime process
must k create namespace of-local
must says 'test in .*, not selected' k up --cluster test
all_reach of-local
must reaches of-test k --context test
must fails_with NotFound reaches of-local k --context test
must reaches of-local k --kubeconfig .kube/config --context keelson-local
for context in test keelson-local; do eventually k status --context $context; done
must says 'BEGIN EC PRIVATE KEY' sh -c "awk '/client-key-data/ { print \$2; exit }' .kube/config | base64 -d"
must fails_with 'of another cluster' k up --cluster keelson-local
must fails_with 'invalid --cluster' k down --cluster .. --delete

step "all commands follow use-context"
must kubectl config use-context test
all_reach of-test
must k config use-context keelson-local
all_reach of-local

step "a pod that names an image does not run on the machine"
must says 'Warning: .*will not start.*"busybox"' k run named --image busybox --command -- touch "$T/named"
eventually fails_with 'cannot run image "busybox".*--runtime containerd' k status
must not says Warning k run meant --image host --restart Never --command -- touch "$T/meant"
eventually test -e meant
must not test -e named
must k delete pod named meant --grace-period 1
must says 'works only on this machine' k create kubeconfig --user jane

step "where two clusters could be meant, a command reaches neither"
cp "$DATA/kubeconfig" first; cp .keelson/clusters/test/server/kubeconfig second
must k config rename-context keelson second --kubeconfig second
KUBECONFIG=first:second must reaches of-local k
KUBECONFIG=first:second must fails_with 'two clusters could be meant' reaches of-test k --context second
KUBECONFIG=first:second must fails_with 'two clusters could be meant' k create quota lost --hard pods=1 --context second
mkdir default.keelson && cp second default.keelson/kubeconfig
for command in 'delete namespace of-local' 'create quota lost --hard pods=1' 'snapshot save lost'; do
    must fails_with 'two clusters could be meant.*"keelson-local".*default.keelson' k $command
done
must reaches of-local k --context keelson-local
rm -r default.keelson

step "neither a crash nor down moves a command to another cluster"
crash_server
must fails_with "refused.*context keelson-local" k get namespaces
must k down
must fails_with "refused.*context keelson-local" k get namespaces
must fails_with refused kubectl get namespaces
must says 'The store does not run' k server --data-dir "$DATA" --check

step "a context follows its cluster to a new port"
must k config use-context test
cp .kube/config copy
must k down --cluster test
must k up --cluster test --runtime process
must reaches of-test k --kubeconfig copy

step "one command removes it, and nothing takes its place"
must k down --cluster test --delete
must not test -e .keelson/clusters/test
must not grep -E '(name|cluster|user): test' .kube/config
must fails_with 'context "test" does not exist' k get namespaces
passed

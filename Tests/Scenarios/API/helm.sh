# The chart of `helm create`, unchanged.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Harness/images.sh"
neighbour
export KUBECONFIG=$DATA/kubeconfig
helm() { "$TOOLS/helm/bin/helm" "$@"; }

must helm create "$T/chart"
push_nginx "$(helm template "$T/chart" | grep -o 'nginx:[0-9.]*')"
layer
push busybox:latest sh
must k up --runtime containerd $MIRROR

step "install, test, upgrade and uninstall"
must helm install site "$T/chart" --wait --timeout 180s
must says 'Phase: +Succeeded' helm test site --timeout 180s
must helm upgrade site "$T/chart" --set replicaCount=2 --wait --timeout 180s
must says '^2$' field deployment/site-chart .status.readyReplicas
must helm uninstall site --wait --timeout 180s
must fails_with NotFound k get deployment/site-chart
passed

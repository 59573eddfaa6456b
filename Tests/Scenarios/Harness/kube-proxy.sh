# Sourced after harness.sh.
# kube_proxy MACHINE NODE ADDRESS [FLAG...]: runs a stock kube-proxy for a node of the cluster, whose API is at that address.
kube_proxy() {
    sed -E "s|^( *)server: .*|\1server: https://$3:6443\n\1tls-server-name: kubernetes|" "$KUBECONFIG" > "$T/proxy-$1.kubeconfig"
    # The size of the conntrack table belongs to the whole machine, and is left alone.
    on "$1" "$ROOT/.build/tools/kubernetes/bin/kube-proxy" --kubeconfig "$T/proxy-$1.kubeconfig" --hostname-override "$2" \
        --cluster-cidr 10.244.0.0/16 --conntrack-max-per-core 0 "${@:4}" > "$T/proxy-$1.log" 2>&1 &
    disown
}

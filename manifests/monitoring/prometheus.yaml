# For a Prometheus that runs as a pod, with the permissions of rbac.yaml and with rules.yaml beside this
# file. The job names are the defaults of the kubernetes-mixin.
global:
  scrape_interval: 30s
  evaluation_interval: 30s
rule_files: [rules.yaml]
scrape_configs:
# Every server: its API, its store member and backups.
- job_name: kube-apiserver
  scheme: https
  authorization: &token
    credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token
  tls_config:
    ca_file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
    server_name: kubernetes
  kubernetes_sd_configs:
  - role: endpoints
    namespaces: {names: [default]}
  relabel_configs:
  - source_labels: [__meta_kubernetes_service_name, __meta_kubernetes_endpoint_port_name]
    regex: kubernetes;https
    action: keep
# Every node: its agent, its volumes, and the models behind its gateway.
- job_name: kubelet
  <<: &nodes
    scheme: https
    honor_labels: true
    authorization: *token
    tls_config:
      # An agent behind NAT has a certificate of its own, and needs insecure_skip_verify.
      ca_file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
    kubernetes_sd_configs:
    - role: node
    relabel_configs:
    - {source_labels: [__meta_kubernetes_node_name], target_label: node}
    - {source_labels: [__metrics_path__], target_label: metrics_path}
- job_name: cadvisor
  metrics_path: /metrics/cadvisor
  <<: *nodes
- job_name: probes
  metrics_path: /metrics/probes
  <<: *nodes

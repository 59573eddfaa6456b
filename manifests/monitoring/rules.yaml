# Alerts for what Keelson adds to a cluster. The kubernetes-mixin has those for nodes and containers.
groups:
- name: keelson-cluster
  rules:
  - alert: KeelsonTargetDown
    expr: up{job=~"kube-apiserver|kubelet"} == 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.job }} at {{ $labels.instance }} does not respond."
      description: "Run keelson status, and keelson doctor on that machine."
  - alert: KeelsonProblem
    expr: keelson_problem{reason!="LoopbackNetwork"} == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "The server {{ $labels.instance }} reports {{ $labels.reason }}."
      description: "keelson status names the cause and the remedy."
  - alert: KeelsonOutage
    expr: max by (kind, namespace, name, reason) (keelson_problem_open{severity="Outage", silenced="false"})
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} is broken: {{ $labels.reason }}."
      description: "keelson status names the cause, the changes before it and their undo."
  - alert: KeelsonAtRisk
    expr: max by (kind, namespace, name, reason) (keelson_problem_open{severity="AtRisk", silenced="false"})
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} is at risk: {{ $labels.reason }}."
      description: "keelson status names the cause and the remedy."
  - alert: KeelsonProblemsNotScraped
    expr: absent(keelson_problems)
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "No server reports the cluster's problems, so no alert about them can fire."
      description: "Run keelson status, and check Prometheus's targets."
  - alert: KeelsonTargetVanished
    expr: up{job=~"kube-apiserver|kubelet"} offset 30m unless on (job, instance) up
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.job }} at {{ $labels.instance }} is no longer discovered."
      description: "Unless you have removed that machine, run keelson status."
  - alert: KeelsonCAExpiring
    expr: keelson_ca_expiration_timestamp_seconds - time() < 30 * 86400
    labels: {severity: critical}
    annotations:
      summary: "The cluster CA expires in {{ $value | humanizeDuration }}."
      description: "Put a renewed pki/ca.crt in the data directory and restart with --replace-cluster-ca."
  - alert: KeelsonLogLinesDropped
    expr: increase(keelson_log_dropped_lines_total[10m]) > 0
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} drops log lines."
      description: "Whatever reads its log is stuck or too slow."
- name: keelson-store
  rules:
  - alert: KeelsonStoreNoLeader
    expr: etcd_server_has_leader == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "The store member {{ $labels.instance }} has no leader."
      description: "Start or reconnect the other servers."
  - alert: KeelsonStoreLeaderChanges
    expr: increase(etcd_server_leader_changes_seen_total[15m]) >= 4
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "The store has changed its leader {{ $value | humanize }} times in 15 minutes."
      description: "Check the servers' disks, load and network."
  - alert: KeelsonStoreAlarm
    expr: etcd_debugging_server_alarms > 0
    labels: {severity: critical}
    annotations:
      summary: "The store has a {{ $labels.alarm_type }} alarm and refuses writes."
      description: "Run keelson alarm list."
  - alert: KeelsonStoreQuotaLow
    expr: etcd_mvcc_db_total_size_in_bytes / (etcd_server_quota_backend_bytes > 0) > 0.8
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "The store member {{ $labels.instance }} has used {{ $value | humanizePercentage }} of its quota."
      description: "Delete objects and run keelson defrag --cluster, or raise --quota-backend-bytes."
  - alert: KeelsonStoreSlowDisk
    expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "A sync of the log takes {{ $value | humanizeDuration }} on {{ $labels.instance }} (99th percentile)."
      description: "Every write waits for it: move the data directory to a faster disk."
  - alert: KeelsonStoreProposalsFailing
    expr: rate(etcd_server_proposals_failed_total[15m]) > 1
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "Writes time out or find no leader on {{ $labels.instance }}."
      description: "Run keelson endpoint status --cluster."
- name: keelson-backups
  rules:
  - alert: KeelsonBackupOld
    expr: time() - keelson_backup_last_success_timestamp_seconds > 26 * 3600
    for: 15m
    labels: {severity: critical}
    annotations:
      summary: "There is no snapshot of the last 26 hours."
      description: "keelson status names the cause. Lower the threshold to suit your schedule."
  - alert: KeelsonBackupFailing
    expr: increase(keelson_backup_failures_total[30m]) > 2
    labels: {severity: warning}
    annotations:
      summary: "Backups fail on {{ $labels.instance }} ({{ $labels.kind }})."
      description: "keelson status shows the last error."
  - alert: KeelsonBackupArchiveLagging
    expr: keelson_backup_archive_lag_seconds > 300
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "The continuous backup is {{ $value | humanizeDuration }} behind."
      description: "A restore would lose the changes since then. Check the backup location."
  - alert: KeelsonBackupGap
    expr: increase(keelson_backup_gaps_total[1h]) > 0
    labels: {severity: warning}
    annotations:
      summary: "Compaction has overtaken the continuous backup."
      description: "No point in time within the gap can be restored."
- name: keelson-models
  rules:
  - alert: KeelsonModelErrors
    expr: |
      sum by (namespace, deployment, revision) (rate(keelson_model_request_errors_total[5m]))
        / sum by (namespace, deployment, revision) (rate(keelson_model_requests_total[5m])) > 0.05
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.namespace }}/{{ $labels.deployment }} fail."
      description: "Read the logs of revision {{ $labels.revision }}."
  - alert: KeelsonModelRefusing
    expr: sum by (namespace, deployment) (rate(keelson_model_requests_refused_total[5m])) > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "No replica of {{ $labels.namespace }}/{{ $labels.deployment }} can take its requests."
      description: "Describe the ModelDeployment, and raise its replicas."
  - alert: KeelsonModelQueueing
    expr: sum by (namespace, deployment) (keelson_model_requests_queued) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "Requests to {{ $labels.namespace }}/{{ $labels.deployment }} have been waiting for a replica for 10 minutes."
      description: "Its replicas do not start, or are too few."

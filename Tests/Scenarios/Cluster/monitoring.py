"""Asks the Prometheus of monitoring.sh. The argument is the directory of the shipped files."""

import glob
import json
import os
import re
import sys
import urllib.parse
import urllib.request

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../Harness")
from harness import until

# What the kubernetes-mixin takes from a kubelet, less what docs/guides/MONITORING.md lists as missing.
MIXIN = """container_cpu_cfs_periods_total container_cpu_cfs_throttled_periods_total container_cpu_usage_seconds_total
container_memory_cache container_memory_rss container_memory_swap container_memory_usage_bytes
container_memory_working_set_bytes container_network_receive_bytes_total container_network_receive_packets_dropped_total
container_network_receive_packets_total container_network_transmit_bytes_total
container_network_transmit_packets_dropped_total container_network_transmit_packets_total
kubelet_certificate_manager_client_ttl_seconds kubelet_certificate_manager_server_ttl_seconds
kubelet_cgroup_manager_duration_seconds_bucket kubelet_evictions kubelet_node_name
kubelet_pleg_relist_duration_seconds_bucket kubelet_pleg_relist_interval_seconds_bucket
kubelet_pod_start_duration_seconds_bucket kubelet_pod_worker_duration_seconds_bucket kubelet_running_containers
kubelet_running_pods kubelet_runtime_operations_duration_seconds_bucket kubelet_runtime_operations_errors_total
kubelet_runtime_operations_total kubelet_volume_stats_available_bytes kubelet_volume_stats_capacity_bytes
kubelet_volume_stats_inodes kubelet_volume_stats_inodes_free kubelet_volume_stats_inodes_used
kubelet_volume_stats_used_bytes kubernetes_build_info process_cpu_seconds_total process_resident_memory_bytes
rest_client_request_duration_seconds_bucket rest_client_requests_total storage_operation_duration_seconds_bucket
storage_operation_errors_total volume_manager_total_volumes prober_probe_total""".split()
# As in etcd, it exists only under an alarm. The store's tests raise one.
OCCASIONAL = {"etcd_debugging_server_alarms"}


def ask(path, **query):
    url = f"http://{os.environ['PROMETHEUS']}:9090/api/v1/{path}?{urllib.parse.urlencode(query)}"
    with urllib.request.urlopen(url, timeout=60) as response:
        return json.load(response)["data"]


def wait(complaint):
    """Until the function has no complaint; the last one is the failure."""
    last = ["no response"]

    def is_content():
        try:
            last[0] = complaint()
        except OSError as error:
            last[0] = error
        return not last[0]

    try:
        until(complaint.__name__, is_content, pause=1)
    except AssertionError:
        sys.exit(f"{complaint.__name__}: {last[0]}")


def targets_down():
    targets = ask("targets")["activeTargets"]
    up = sorted(target["labels"]["job"] for target in targets if target["health"] == "up")
    if up != ["cadvisor", "cadvisor", "kube-apiserver", "kubelet", "kubelet", "probes", "probes"]:
        return up, [(target["scrapeUrl"], target["lastError"]) for target in targets]


def expressions():
    with open(sys.argv[1] + "/dashboard.json") as file:
        panels = json.load(file)["panels"]
    return [target["expr"].replace("$__rate_interval", "1m").replace("$namespace", ".*")
            for panel in panels for target in panel.get("targets", [])]


def series_missing():
    rules = [rule["query"] for group in ask("rules")["groups"] for rule in group["rules"]]
    used = set(re.findall(r"\b(?:etcd|keelson|apiserver)_\w+", " ".join(rules + expressions())))
    assert rules and len(used) > 20
    return sorted((used | set(MIXIN)) - OCCASIONAL - set(ask("label/__name__/values")))


def panels_empty():
    return [expression for expression in expressions() if not ask("query", query=expression)["result"]]


def host_container_missing():
    return not ask("query", query='container_memory_working_set_bytes{pod=~"m-.*",container="server",image!=""} > 1e6')["result"]


def sample(name):
    return ask("query", query=name + '{pod="busy",container="c",image!=""}')["result"][0]


def cgroup_usage(cgroup):
    """CPU seconds and working set, as the kernel has them."""
    def read(*names):
        for name in names:
            for path in glob.glob("/sys/fs/cgroup" + name.format(cgroup)):
                with open(path) as file:
                    return file.read()

    cpu = read("/cpuacct{}/cpuacct.usage") or 1000 * int(re.search(r"usage_usec (\d+)", read("{}/cpu.stat"))[1])
    inactive = re.findall(r"inactive_file (\d+)", read("/memory{}/memory.stat", "{}/memory.stat"))[-1]
    return int(cpu) / 1e9, int(read("/memory{}/memory.usage_in_bytes", "{}/memory.current")) - int(inactive)


def usage_differs():
    """The container is idle between its probes, so a scrape catches up with it."""
    cpu, memory = sample("container_cpu_usage_seconds_total"), sample("container_memory_working_set_bytes")
    seen = float(cpu["value"][1]), float(memory["value"][1])
    true = cgroup_usage(cpu["metric"]["id"])
    if not (0.9 * true[0] <= seen[0] <= true[0] + 1e-6 and seen[1] >= 20 << 20 and abs(seen[1] - true[1]) < 1 << 20):
        return seen, true


for check in (targets_down, series_missing, panels_empty, host_container_missing, usage_differs):
    wait(check)

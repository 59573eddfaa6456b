"""pod_resources.py SOCKET: asks the pod resources API with the descriptor that is compiled into the kubelet, and prints who has which device."""

import sys
from pathlib import Path

import grpc
from google.protobuf import message_factory

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "Tests/Node/ContainerTests/Support"))
import proto_peer  # noqa: E402

FILE = proto_peer.load_embedded(ROOT / ".build/tools/kubernetes/bin/kubelet", "staging/src/k8s.io/kubelet/pkg/apis/podresources/v1/api.proto")
SERVICE, FACTORY = FILE.services_by_name["PodResourcesLister"], message_factory.MessageFactory()


def call(name, **fields):
    method = SERVICE.methods_by_name[name]
    with grpc.insecure_channel("unix://" + sys.argv[1]) as channel:
        data = channel.unary_unary(f"/{SERVICE.full_name}/{name}")(FACTORY.GetPrototype(method.input_type)(**fields).SerializeToString())
    return FACTORY.GetPrototype(method.output_type).FromString(data)


print(*proto_peer.differences(FILE, (ROOT / "Sources/Node/Runtimes/Devices/PodResourcesAPI.swift").read_text()))
for pod in sorted(call("List").pod_resources, key=lambda each: each.name):
    for container in pod.containers:
        for device in container.devices:
            assert call("Get", pod_name=pod.name, pod_namespace=pod.namespace).pod_resources == pod
            print(f"{pod.name}/{container.name}", device.resource_name, *device.device_ids)
print("allocatable", *(name for device in call("GetAllocatableResources").devices for name in device.device_ids))

#!/bin/sh
# Precedes llama-server.sh in a pod with a GPU. llama.cpp itself falls back to the CPU.

PATH=$PATH:/app:/opt/keelson/runtimes/llama-cpp/bin
if command -v llama-server > /dev/null && ! llama-server --list-devices | grep -Eq '^ *(CUDA|Vulkan)[0-9]'; then
    echo "it was given a GPU, but llama.cpp finds none. Check the node's NVIDIA driver and container runtime," \
        "and that llama.cpp is built for CUDA. To serve it on the CPU, give --gpus 0, or remove the GPU from spec.resources" >&2
    exit 1
fi

#!/bin/sh
# Starts llama.cpp, which its image has in /app. The first part of a split model names the others.
# Pods get the text below the first empty line. It is hashed into the names of revisions, so any change to it restarts models.

PATH=$PATH:/app:/opt/keelson/runtimes/llama-cpp/bin
if ! command -v llama-server > /dev/null; then
    echo "llama-server is not on this node: install llama.cpp in /usr/local or" \
        "/opt/keelson/runtimes/llama-cpp, or use --runtime containerd" >&2
    exit 127
fi
file=$MODEL_PATH
[ -f "$file" ] || file=`find "$file/" -name '*.gguf' ! -name 'mmproj*' | sort | head -n 1`
exec llama-server -m "$file" --host "$POD_IP" --port 8080 "$@"

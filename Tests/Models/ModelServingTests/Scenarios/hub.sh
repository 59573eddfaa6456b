# bash hub.sh PATH/TO/keelson [CASE...]: runs hub.py, which downloads from huggingface.co. So its server
# is on the machine's loopback network; its processes and mounts are its own.
[ "$$" = 1 ] || exec timeout --signal=KILL 1500 unshare --mount --pid --fork --kill-child --mount-proc bash "$0" "$@"
KEELSON=$(readlink -f "$1") T=$(mktemp -d)
export KEELSON T KUBECONFIG=$T/server/kubeconfig
trap '"$KEELSON" down --data-dir "$T/server" > /dev/null; rm -rf --one-file-system "$T"' EXIT
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
"$KEELSON" up --runtime process --data-dir "$T/server" --api-listen "127.0.0.1:$port" > /dev/null || exit
python3 -B "$(dirname "$0")/hub.py" "${@:2}" || { tail -n 20 "$T/server/server.log"; exit 1; }
echo "scenario passed"

# bash guides.sh KEELSON [GUIDE...]: the commands of each guide that one node can follow, as printed, on a new cluster.
# Guides for several machines or a stock Kubernetes have scenarios of their own.
. "$(dirname "$0")/../Harness/harness.sh"
# The blocks of commands to run, counted from 1. The others need a registry, a bucket or names that only the reader has.
declare -A blocks=(
    [ADMISSION]=1 [AUTOSCALING]='1 2' [BACKUPS]='1 2' [COMMANDS]=2 [CUSTOM-RESOURCES]=1 [DIAGNOSIS]=1 [HISTORY]=1
    [INGRESS]='1 2' [MONITORING]='1 2' [ROLLOUTS]=1 [STORAGE]=1 [USERS]='1 2 4' [VOLUMES]=1
)
mkdir "$T/bin" && ln -s "$KEELSON" "$T/bin/keelson"
export PATH=$T/bin:$ROOT/.build/tools/kubectl/bin:$PATH KUBECONFIG=$DATA/kubeconfig

# block GUIDE NUMBER: a block that is fenced as sh, or that is indented and begins with a command.
block() {
    awk -v wanted="$2" '
        /^```/ { fenced = !fenced; open = fenced && /^```sh/; count += open; next }
        !fenced && !/^    / { open = 0 }
        !fenced && !open && /^    (keelson|kubectl) / { open = 1; count++ }
        open && count == wanted' "$ROOT/docs/guides/$1.md"
}

guides=("${@:2}")
[ ${#guides[@]} != 0 ] || guides=("${!blocks[@]}")
for guide in "${guides[@]}"; do
    step "$guide"
    mkdir "$T/$guide" && cd "$T/$guide" && ln -s "$ROOT/manifests" . || exit 1
    [ "$guide" = BACKUPS ] || must k up --runtime process
    case $guide in AUTOSCALING | INGRESS | MONITORING | ROLLOUTS) must k apply -f manifests/quickstart --wait ;; esac
    case $guide in AUTOSCALING | MONITORING) eventually k top nodes ;; esac
    for number in ${blocks[$guide]}; do
        block "$guide" "$number" | grep '' >> commands || fail "$guide has no block $number"
    done
    must bash -ex commands
    must not says . find . -type f \( -name '*.key' -o -name '*.config' \) ! -perm 600
    must k down --purge
    rm -rf --one-file-system "$T/.keelson"
done
passed

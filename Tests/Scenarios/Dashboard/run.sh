# bash run.sh PATH/TO/keelson SCRIPT [ARGUMENT...]: runs a Python scenario against a server with a
# continuous backup and the tenant `team`, in namespaces with no route out.
. "$(dirname "$0")/../Harness/harness.sh"
must k up --runtime process --node-name node-1 --backup-dir "$T/backups" --backup-continuous --manifests "$T/.keelson/manifests"
eventually says ' Ready' k get nodes
tenant team
run_python "$2" "${@:3}" || fail "$2.py"
passed

# bash run.sh PATH/TO/keelson [FLAG...]: breaks running applications and checks what `status` says (oracle.py --help).
. "$(dirname "$0")/../Harness/harness.sh"
neighbour
must k up --runtime containerd
import_hello
run_python oracle "${@:2}" || fail oracle.py
passed

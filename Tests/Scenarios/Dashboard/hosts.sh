# bash hosts.sh KEELSON [DIRECTORY]: the dashboard during the outage of a site (hosts.py). The directory gets a picture of each page.
. "$(dirname "$0")/../Harness/harness.sh"
neighbour
must k up --runtime containerd --node-name node-1
import_hello
run_python hosts "${@:2}" || fail hosts.py
passed

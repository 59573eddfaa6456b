# Sourced by the scenarios of a released recorder: a stock Kubernetes, and rclone for its bucket.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Backup/stock-volume-helpers.sh"
stock_with_disks
rclone() { with_s3 "$ROOT/.build/tools/rclone/bin/rclone" --s3-provider SeaweedFS --s3-env-auth --s3-endpoint http://10.9.9.9:8333 "$@"; }

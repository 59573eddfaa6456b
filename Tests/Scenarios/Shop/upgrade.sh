# bash upgrade.sh KEELSON PREVIOUS: the reference application takes orders while its server is upgraded, and goes back to a backup of the earlier release.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/shop.sh"
neighbour
SHOP_ADDRESS=192.0.2.2 CURRENT=$KEELSON KEELSON=$T/keelson
export KUBECONFIG=$DATA/kubeconfig
must install "$2" "$KEELSON"
must k up --runtime containerd --pods-on-exit keep
open_shop
upload 64
write_orders
cp "$T/orders" "$T/monday"
for claim in uploads data-db-0; do must k volume backup $claim -n shop; done
sleep 1; MONDAY=$(date -u +%FT%T.%3NZ)
containers() { k get pods -n shop -o 'jsonpath={.items[*].status.containerStatuses[*].containerID}'; }
CONTAINERS=$(containers)

step "the upgrade restarts no container, and loses no row"
server=$(server_pid)
must install "$CURRENT" "$T/keelson.new"; must mv "$T/keelson.new" "$KEELSON"
must kill "$server"; eventually test ! -e "/proc/$server"
must k up --runtime containerd --pods-on-exit keep
eventually k backup now tuesday
eventually says 'All is well' k status
stop_orders
must test "$(containers)" = "$CONTAINERS"
shop_has /orders "$T/orders"

step "the earlier release's backups bring the data back"
must k delete namespace shop
must k restore -n shop --to "$MONDAY" --yes
shop_serves
shop_has /orders "$T/monday"
shop_has /uploads "$T/uploads"
passed

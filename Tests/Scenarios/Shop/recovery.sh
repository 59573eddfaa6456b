# bash recovery.sh KEELSON [MEBIBYTES]: the reference application survives `backup now`, the loss of its machine and `recover`, with every row and upload.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/shop.sh"
neighbour
SHOP_ADDRESS=192.0.2.2
must k up --runtime containerd
open_shop

step "uploads, and a backup under writes"
upload "${2:-1024}"
write_orders
cp "$T/orders" "$T/committed"
must k backup now monday
must says 'monday: complete' k backup list monday
for part in 'claim shop/uploads +the backup' 'claim shop/data-db-0 +the backup' 'image localhost/shop-api:1 .*its files' 'image localhost/postgres:1 .*its files'; do
    must grep -E "$part" "$T/heard"
done
must k backup recovery-file "$T/cluster.recovery"
stop_orders

step "the machine is lost, and starts once more with an empty cluster"
must k down --purge
must rm -rf --one-file-system "$DATA"
must k up --runtime containerd
eventually k backup now empty
must k down --purge

step "the recovery"
must says '^Running: ' k recover "$T/cluster.recovery" --replace
must not grep 'Not running' "$T/heard"
shop_serves
shop_has /orders "$T/committed"
shop_has /uploads "$T/uploads"
passed

# Sourced after harness.sh: the reference application, in the namespace shop. It needs `make application-tools`.
SHOP=$SCENARIOS/Shop
# shop PATH [CURL-FLAG...]: a request through the Ingress at $SHOP_ADDRESS.
shop() { $CURL --max-time 300 --header 'Host: shop.test' "${@:2}" "http://$SHOP_ADDRESS$1"; }

# import_shop [DATA-DIRECTORY...]: imports the images into these nodes, or else into that of $DATA.
import_shop() {
    local image node
    mkdir "$T/shop-images"
    must /usr/bin/python3 -B "$SHOP/shop_images.py" "$T/shop-images"
    must test "$(du -sm "$T/shop-images" | cut -f 1)" -gt 100
    for node in "${@:-$DATA}"; do
        for image in "$T"/shop-images/*.tar; do eventually k image import --data-dir "$node" "$image"; done
    done
    rm -r "$T/shop-images"
}
# open_shop [DATA-DIRECTORY...]: also applies the manifests, and waits until the application serves.
open_shop() {
    import_shop "$@"
    must k create namespace shop
    must "$ROOT/.build/tools/kubectl/bin/kubectl" apply -k "$SHOP/manifests"
    must k apply -n shop -f "$ROOT/manifests/quickstart/2-model.yaml"
    shop_serves
}
shop_serves() { eventually says '^welcome$' shop /; eventually says '^setosa$' shop /advice; }

# write_orders: commits rows in the background until `stop_orders`. The acknowledged ones are listed in $T/orders.
write_orders() {
    (while :; do shop "/orders/$((RANDOM << 15 | RANDOM))" --request POST >> "$T/orders" 2> /dev/null; sleep 0.1; done) &
    WRITER=$!
    disown
    eventually test -s "$T/orders"
}
stop_orders() { kill "$WRITER"; }

# upload MEBIBYTES: random files of up to 32 MiB. Their digests are listed in $T/uploads.
upload() {
    local left name
    for ((left = $1; left > 0; left -= 32)); do
        name=file-$RANDOM-$left
        head -c "$((left < 32 ? left : 32))M" /dev/urandom > "$T/upload"
        must shop "/uploads/$name" --upload-file "$T/upload"
        echo "$name=$(sha256sum < "$T/upload" | cut -c 1-64)" >> "$T/uploads"
    done
}

# shop_has PAGE FILE: each line of the file is on that page.
shop_has() {
    must test -s "$2"
    must shop "$1"
    cp "$T/said" "$T/page"
    must not grep --invert-match --line-regexp --fixed-strings --file "$T/page" "$2"
}

# Sourced after harness.sh: a registry on loopback, and images made of this machine's programs.
TOOLS=$ROOT/.build/tools
MIRROR='--registry-mirror docker.io=http://127.0.0.1:5000'
cat > "$T/registry.yml" <<END
version: 0.1
log: {level: error, accesslog: {disabled: true}}
storage: {filesystem: {rootdirectory: $T/registry}}
http: {addr: "127.0.0.1:5000"}
END
docker-registry serve "$T/registry.yml" > /dev/null 2>&1 &
eventually $CURL http://127.0.0.1:5000/v2/

# layer PATH...: starts an image in $LAYER with busybox. Programs go to /usr/bin and directories stay
# where they are, both with their libraries.
LAYER=$T/image/root
layer() {
    local path
    mkdir -p "$LAYER"/{usr/bin,bin,etc,tmp,data,run}
    cp /bin/busybox "$LAYER/bin/"
    for path in sh sleep wget; do ln -s busybox "$LAYER/bin/$path"; done
    printf 'root:x:0:0::/:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n' > "$LAYER/etc/passwd"
    printf 'root:x:0:\nnogroup:x:65534:\n' > "$LAYER/etc/group"
    for path in "$@"; do
        if [ -d "$path" ]; then cp -rL --parents "$path" "$LAYER"; else must cp -L "$path" "$LAYER/usr/bin/"; fi
        libraries "$path"
    done
}
libraries() {
    find -L "$1" -type f \( -path '*bin/*' -o -name '*.so' \) -exec ldd {} + 2> /dev/null |
        grep -o '/[^ ]*\.so[^ :]* (' | tr -d ' (' | sort -u | xargs -r cp -L --parents -t "$LAYER"
}
# push NAME:TAG WORD...: makes $LAYER the image docker.io/library/NAME:TAG, with this command.
push() {
    local name=$1 image=$T/image/oci:new
    shift
    must umoci init --layout "$T/image/oci"
    must umoci new --image "$image"
    must umoci insert --image "$image" "$LAYER" /
    must umoci config --image "$image" --config.env=PATH=/bin:/usr/bin --config.workingdir=/data "${@/#/--config.cmd=}"
    must skopeo --insecure-policy copy -q --dest-tls-verify=false "oci:$image" "docker://127.0.0.1:5000/library/$name"
    rm -rf "$T/image"
}
push_nginx() {
    layer "$TOOLS/nginx/usr/sbin/nginx"
    mkdir -p "$LAYER"/{etc/nginx,var/lib/nginx,var/log/nginx}
    echo 'events {} http { server { listen 80; return 200 "nginx\n"; } }' > "$LAYER/etc/nginx/nginx.conf"
    push "$1" nginx -g 'daemon off;'
}

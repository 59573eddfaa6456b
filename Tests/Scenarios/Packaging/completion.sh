# Completion in bash, zsh and fish, by the program's name and through an alias.
. "$(dirname "$0")/../Harness/harness.sh"
cd "$T" || exit 1
mkdir bin && ln -s "$KEELSON" bin/keelson
echo '{contexts: [{name: staging}]}' > config
export PATH=$T/bin:$PATH KUBECONFIG=$T/config TERM=xterm

step "each shell, on a terminal"
for shell in bash zsh fish; do must run_python completion $shell; done
passed

# The steps of `make run`, and installation.

# Where `make run` keeps its data, its log and its backups.
DATA ?= $(HOME)/.keelson
# Where `make install` puts things.
PREFIX ?= /usr/local
DESTDIR ?=

# Applies manifests/quickstart, unless it is there already, and waits until it is ready.
define apply_quickstart
	@export KUBECONFIG='$(DATA)/server/kubeconfig'; keelson='$(PROGRAM)'; \
	    if $$keelson get deployment/web modeldeployment/iris > /dev/null 2>&1; then \
	        echo "manifests/quickstart is on it already, and is left as it is"; \
	    else \
	        $$keelson apply -f manifests/quickstart; \
	    fi \
	    && $$keelson rollout status deployment/web --timeout=180s \
	    && if $$keelson get service web -o 'jsonpath={.spec.clusterIP}' | grep -qv '^127\.'; then \
	        manifests/quickstart/containers/build-image '$(DATA)/hello.tar' \
	        && for try in $$(seq 120); do \
	            $$keelson image list --data-dir '$(DATA)/server' > /dev/null 2>&1 && break; sleep 0.5; \
	        done \
	        && $$keelson image import --data-dir '$(DATA)/server' '$(DATA)/hello.tar' \
	        && { $$keelson get deployment/hello > /dev/null 2>&1 \
	            || $$keelson apply -f manifests/quickstart/containers; } \
	        && $$keelson rollout status deployment/hello --timeout=180s; \
	    fi \
	    && $$keelson wait --for=condition=Ready modeldeployment/iris --timeout=180s
endef

# Prints the cluster's status and commands to try.
define print_next_steps
	@export KUBECONFIG='$(DATA)/server/kubeconfig'; keelson='$(PROGRAM)'; \
	    for try in $$(seq 120); do \
	        $$keelson status | grep -m1 'Still starting\|All is well\|is not served' | grep -qv 'Still starting' && break; \
	        sleep 0.5; \
	    done; \
	    echo; $$keelson status; echo; \
	    web=$$($$keelson get service web -o 'jsonpath={.spec.clusterIP}') \
	    && iris=$$($$keelson get service iris -o 'jsonpath={.spec.clusterIP}') \
	    && echo "try:   export KUBECONFIG=$$KUBECONFIG PATH=\$$PATH:$$(dirname $$keelson)" \
	    && echo "       curl http://$$web/" \
	    && echo "       curl http://$$iris/v2/models/iris/infer -d @manifests/iris-request.json" \
	    && echo "       keelson scale deployment web --replicas=5; keelson get pods" \
	    && echo "       keelson tree deployment/web; keelson --help      (kubectl works as well)" \
	    && echo "       keelson dashboard                                (prints a URL to open)" \
	    && echo "stop:  make stop   (its data stays in $(DATA))"
endef

stop: ## Stops what `make run` started
	@'$(PROGRAM)' down --purge --data-dir '$(DATA)/server'

install: $(if $(KEELSON),,keelson) ## Installs the binary, man pages, completions and units (PREFIX= DESTDIR=)
	@Sources/Tools/Packaging/install '$(PROGRAM)' '$(PREFIX)' '$(DESTDIR)'

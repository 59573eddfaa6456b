# What the runner of Tests/suites.txt calls, and the comparisons that take arguments.

SUITES := /usr/bin/python3 -B .ci/run_suites.py
# What `make test` fetches besides, while it builds.
DOWNLOADS ?=
# A pattern for the last column of the table.
SUITE ?=
# The files from outside that some suites read.
CORPUS ?=
# Only the deliberate bug or measurement of this name.
ONLY ?=
# The last release, from which clusters are upgraded.
PREVIOUS ?= .build/99854a74/.build/release/keelson
# The last release with MLServer as its built-in runtime, and without tunnels between nodes of one link.
EARLIER ?= .build/7364003/.build/release/keelson
override PREVIOUS := $(abspath $(PREVIOUS))
override EARLIER := $(abspath $(EARLIER))
override CORPUS := $(abspath $(CORPUS))
override SUITE := $(value SUITE)
export PREVIOUS EARLIER CORPUS SUITE

test-full: ## Everything else, in shards, on the optimised binary; as root (SHARD=number KEELSON_SEED=)
	@$(SUITES) --level $(or $(SHARD),shards) --only "$$SUITE"

test-only: ## Runs the suites that match, at any level (SUITE=pattern CORPUS=directory)
	$(if $(SUITE),,$(error name the suites, as in: make test-only SUITE=Backup/volumes))
	@$(SUITES) --only "$$SUITE"

test-list: ## Lists the suites with their levels and times (SHARD=number SUITE=pattern)
	@$(SUITES) --list $(if $(SHARD),--level $(SHARD)) --only "$$SUITE"

check: ## Tests what the uncommitted changes can affect (or AREA=PlanningTests, AREA=store; FILTER=)
	@modules=$$(/usr/bin/python3 -B .ci/affected.py $(AREA)) && echo "testing: $$modules" && $(SUITES) --modules "$$modules" --only '$(FILTER)'

test-build: unit-deps ## Makes the development build of these modules (MODULES= PLANTED=yes)
	@$(call build_only,$(or $(MODULES),tests keelson))

previous: $(PREVIOUS) ## Builds the last release
earlier: $(EARLIER) ## Builds the last release that has MLServer
shipped: $(SHIPPED) ## Builds the binary of make dist

dist-arm64: ## Builds the archive for arm64
	$(MAKE) --no-print-directory dist ARCH=arm64 KEELSON=

MACHINE_PACKAGES := busybox-static debian-archive-keyring dpkg-dev e2fsprogs git iproute2 lz4 $\
	mmdebstrap openssl python3 qemu-system-x86 qemu-utils systemd xz-utils zstd
DEBIAN ?= 12 13
STEPS ?=
UPGRADES := $(filter upgrade,$(or $(STEPS),upgrade))
test-machine: $(if $(KEELSON),,keelson) $(if $(UPGRADES),$(PREVIOUS)) ## Installs the package on emulated machines; as root (DEBIAN= STEPS= SEED=)
	@$(call install,$(MACHINE_PACKAGES))
	$(MACHINE)/main.py --keelson '$(PROGRAM)' --releases $(DEBIAN) $(if $(STEPS),--steps $(STEPS)) \
	    $(if $(UPGRADES),--previous '$(PREVIOUS)') $(if $(SEED),--seed $(SEED))

CONFORMANCE := PYTHONPATH=$(TOOLS)/python /usr/bin/python3 -B Tests/API/APIEndToEndTests/Python/conformance

conformance: tools $(if $(KEELSON),,keelson) ## Compares with kube-apiserver (CORPUS=DIR, or SEED=1 COUNT=1000 SEQUENCES=200)
	$(CONFORMANCE)/conformance.py '$(PROGRAM)' $(if $(CORPUS),--corpus '$(CORPUS)') \
	    $(if $(SEED),--seed $(SEED)) $(if $(COUNT),--count $(COUNT)) $(if $(SEQUENCES),--sequences $(SEQUENCES))

conformance-release: tools $(if $(KEELSON),,keelson) ## Checks the kinds against the served release's client and fixtures (FIXTURES=DIR)
	$(if $(FIXTURES),,$(error name testdata/HEAD of a checkout of kubernetes/api, as in: FIXTURES=../api/testdata/HEAD))
	$(PIP) --upgrade --target $(TOOLS)/newest 'kubernetes==$(subst 1.,,$(SERVED_RELEASE)).*'
	$(subst $(TOOLS)/python,$(TOOLS)/newest,$(CONFORMANCE))/newest_client.py '$(PROGRAM)'
	@$(MAKE) --no-print-directory test-only SUITE=FullStorageVersionTests CORPUS='$(FIXTURES)'

conformance-controllers: tools $(if $(KEELSON)$(COVERAGE),,keelson) ## Compares with Kubernetes' controllers and scheduler (SEED=1 SEQUENCES=100 COVERAGE=yes)
	@$(if $(COVERAGE),export KEELSON_COVERED=Planning; $(call build_only,keelson))
	$(CONFORMANCE)/controllers.py $(if $(COVERAGE),$(TESTED)/keelson --coverage,'$(PROGRAM)') $(if $(SEED),--seed $(SEED)) $(if $(SEQUENCES),--sequences $(SEQUENCES))

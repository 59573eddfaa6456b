# The parts of `make test`, `make test-integration` and `make test-full`.

TALLY := KEELSON='$(or $(KEELSON),$(CURDIR)/$(TESTED)/keelson)' .ci/tally
# What `make test` fetches while it builds.
DOWNLOADS := clients
# The test modules with real clocks, sockets or processes.
LIVE_MODULES := $(addsuffix Tests,APIClient APIServer Backups Certificates Cluster ClusterConnection ClusterHost Controllers EtcdServer $\
	HTTPClient HostSystem ModelStorage NameServer NodeAgent NodeCache ObjectStorage Reconciliation $\
	Runtimes ServiceProxy Sync Transport)
# Those that also need root or a peer.
INTEGRATION_MODULES := $(addsuffix Tests,Container EtcdClient EtcdSurface Gateway Hostile Scenario)
# A pattern for the tests of these modules.
of_modules = ^($(subst $() ,|,$(strip $(1))))\.
# Tests with real clocks, sockets and processes run a few at a time, since a processor that is busy
# with a thousand others makes them late.
LIVE_WIDTH := --experimental-maximum-parallelization-width 8
# Suites with heavy peers or long runs are named Full..., and left to `make test-full`.
# FullDiskTests is about full disks.
FULL_TESTS := ^[A-Za-z0-9]+\.Full(?!Disk)[A-Z]
# Of those, the suites named FullRelease... are left to `make release-check`.
HEAVY_TESTS := ^[A-Za-z0-9]+\.Full(?!Disk|Release)(?=[A-Z])
RELEASE_TESTS := ^[A-Za-z0-9]+\.FullRelease(?=[A-Z])
# The parts of `make test-full` and of `make release-check`; each is a target of its own too.
# The heavy suites start a scenario whenever a processor is idle, so the other parts run beside them, one after the other.
FULL_PARTS := test-heavy --and test-upgrade test-upgrade-earlier faults test-etcd test-containerd2 drill test-seeds $\
	test-planted mutants test-containment fuzz
RELEASE_PARTS := test-smoke test-machine test-arm64 test-release
# The subjects or test modules of `make check`. Without it, those that the uncommitted changes can affect.
AREA ?=
END_TO_END := ^[A-Za-z]*EndToEndTests\.
# Each of these suites runs one scenario at a time and mostly waits, so they run beside all others.
CLUSTER_SCENARIOS := ^ScenarioTests\.(Cluster|Backup|Guide)ScenarioTests/
END_TO_END_MODULES := $(notdir $(wildcard Tests/*/*EndToEndTests))
# A pattern for the suites with a tag of Tests/Base/TestThreads/Tags.swift.
tagged = ($(shell grep -rlE --include='*.swift' '\.tags[^"]*\.$(1)\b' Tests | sed 's|.*/||; s|.swift$$||' | paste -sd '|'))/
SMOKE_TESTS = $(END_TO_END)$(call tagged,smoke)
ROOT_TESTS = \.$(call tagged,root)

# Times that a store is saved, wiped and restored.
DRILLS ?= 100
# Only the deliberate bug or measurement of this name; only the tests that match.
ONLY ?=
FILTER ?=

# What has passed on this source of the product is noted here, so that a run goes on after a test was repaired.
PASSED = .build/passed/$(shell { git rev-parse HEAD:Sources HEAD:Package.swift; git diff HEAD Sources Package.swift; echo '$(FILTER)$(SHIPPED)'; cat /dev/null $(KEELSON); } | sha256sum | cut -c 1-12)
# resume BUILDS,PARTS,VARIABLES: makes these targets, and runs the parts that have not passed yet.
define resume
	@$(if $(AGAIN),rm -rf .build/passed &&) mkdir -p $(PASSED)/$@
	@$(3) KEELSON='$(PROGRAM)' KEELSON_PASSED=$(abspath $(PASSED))/$@ .ci/tally --first tools $(1) test-build \
	    --then $(or $(PARTS),$(2))
endef

# The seed of the seeded tests. Each run takes a new one, and a failure prints it.
FRESH_SEED := $(or $(KEELSON_SEED),$(shell shuf -i 1-1000000000 -n 1))
test-full: ## All other scenarios and long runs, on the optimised binary; resumes a stopped run (PARTS= AGAIN=yes)
	@echo "to repeat this run: make test-full KEELSON_SEED=$(FRESH_SEED)"
	$(call resume,$(if $(KEELSON),,keelson) $(if $(PARTS),,full-builds test-benchmarks),$(FULL_PARTS),$\
	    KEELSON_SEED=$(FRESH_SEED) MINUTES=6 FUZZ_SECONDS=60)

release-check: ## The binary of make dist, on emulated machines and on arm64, and the longest suites; resumes a stopped run (PARTS= AGAIN=yes TUNE=no)
	$(call resume,$(SHIPPED),$(RELEASE_PARTS))

# This replaces the test program, so `make test-full` runs it before it builds the other tests.
test-benchmarks: unit-deps ## Runs the unit tests of the benchmark program
	@$(MAKE) --no-print-directory check AREA=BenchmarkTests

test-build: unit-deps ## Builds all tests, and the programs that they run
	$(call build_only,tests keelson simulate ClusterSimulator copier websites)

# Only a subject or module with such tests needs the peers.
CHECK_TOOLS = $(if $(filter $(INTEGRATION_MODULES) EndToEndTests,$(notdir $(shell find Tests -maxdepth 2 -ipath 'Tests/$(AREA)/*')))$\
	$(filter $(INTEGRATION_MODULES) $(END_TO_END_MODULES),$(AREA)),tools)
check: unit-deps $(if $(AREA),$(CHECK_TOOLS)) ## Tests what the uncommitted changes can affect (or AREA=PlanningTests, AREA=store; FILTER=)
ifeq ($(AREA),)
	@modules=$$(/usr/bin/python3 -B .ci/affected.py $(INTEGRATION_MODULES) $(END_TO_END_MODULES)) && echo "testing: $$modules" \
	    && $(MAKE) --no-print-directory check AREA="$$modules"
else
	@$(call build_only,$(AREA))
	@$(TEST) $(LIVE_WIDTH) $(if $(FILTER),--filter '$(FILTER)',--skip '$(FULL_TESTS)')
endif

test-cores: unit-deps ## Runs the unit tests that need nothing but the processor (FILTER=pattern)
	@$(call build_only,tests)
	$(TEST) --skip '$(call of_modules,$(LIVE_MODULES) $(INTEGRATION_MODULES) $(END_TO_END_MODULES))' \
	    --skip '$(FULL_TESTS)' $(if $(FILTER),--filter '$(FILTER)')

test-live: unit-deps ## Runs those with clocks, sockets and processes (FILTER=pattern)
	@$(call build_only,tests keelson)
	$(TEST) --each-module '$(LIVE_MODULES)' --within '$(FILTER)' --silence 400 \
	    --experimental-maximum-parallelization-width 4 --skip '$(FULL_TESTS)' --skip '$(ROOT_TESTS)'

test-smoke: clients ## Runs each main job once on the binary
	@$(call build_only,$(END_TO_END_MODULES))
	$(TEST) $(LIVE_WIDTH) --filter '$(SMOKE_TESTS)'

test-peers: tools ## Runs the tests with containerd, etcd, Kubernetes and a browser; as root (FILTER=pattern)
	@$(call build_only,tests keelson)
	$(TEST) $(LIVE_WIDTH) --filter '($(call of_modules,$(INTEGRATION_MODULES))|$(ROOT_TESTS))$(FILTER)' \
	    --skip '$(FULL_TESTS)' --skip '$(CLUSTER_SCENARIOS)'

test-scenarios: tools ## Runs the scenarios of joined clusters, backups and the guides; as root (FILTER=pattern)
	@$(call build_only,ScenarioTests keelson)
	$(TEST) --filter '$(CLUSTER_SCENARIOS)$(FILTER)'

test-e2e: tools ## Drives real servers with stock etcdctl, kubectl and others (FILTER=pattern)
	@$(call build_only,$(END_TO_END_MODULES))
	$(TEST) $(LIVE_WIDTH) --filter '$(END_TO_END)$(FILTER)' --skip '$(FULL_TESTS)' $(if $(IS_BUILT),--skip '$(SMOKE_TESTS)')

# It leaves out the test that applies a backup: an external etcd is backed up with etcd's tools.
KILL_SECONDS ?= 20
test-etcd: tools ## Runs end-to-end tests on a three-member etcd whose leader is killed (KILL_SECONDS=period)
	@$(call build_only,$(END_TO_END_MODULES))
	KEELSON_TEST_ETCD=$(KILL_SECONDS) $(TEST) --experimental-maximum-parallelization-width 4 \
	    --filter '$(END_TO_END)$(call tagged,externalEtcd)$(if $(FILTER),.*$(FILTER))' --skip 'from a backup'

side_by_side = $(TEST) --each-test '$(1)$(if $(FILTER),.*$(FILTER))' --processes $$((5 * $$(nproc)))
test-heavy: tools application-tools model-servers ## Runs the suites named Full... (FILTER=pattern)
	@$(call build_only,tests keelson copier websites)
	$(call side_by_side,$(HEAVY_TESTS))

test-release: tools model-servers ## Runs the suites named FullRelease... (FILTER=pattern)
	@$(call build_only,tests keelson)
	$(call side_by_side,$(RELEASE_TESTS))

drill: tools ## Saves, wipes and restores stores, 100 times each (DRILLS=count)
	@$(call build_only,BackupEndToEndTests)
	KEELSON_DRILLS=$(DRILLS) $(TEST) --filter '^BackupEndToEndTests\.(RestoreCycle|Drill)Tests'

MINUTES ?= 30
# The first release, from which `make faults` upgrades.
RELEASED ?= .build/495e27a/.build/release/keelson
# The last release, which is also one of the servers in its last run. `make test-upgrade` and the step `upgrade` begin with it.
PREVIOUS ?= .build/4a1a3ae6/.build/release/keelson
HISTORY = $(TESTED)/history
faults: tools $(if $(KEELSON),,keelson) $(RELEASED) $(PREVIOUS) ## Upgrades and breaks a cluster under load; as root (MINUTES= SEED=)
	@$(call build_only,history)
	bash Tests/Scenarios/Upgrades/upgrade.sh '$(PROGRAM)' $(abspath $(HISTORY) $(RELEASED))
	TIME_LIMIT=$$(($(MINUTES) * 60 + 900)) bash Tests/Scenarios/Cluster/faults.sh '$(PROGRAM)' $(abspath $(HISTORY)) \
	    $$(($(MINUTES) * 60)) '$(SEED)' seaweedfs
	TIME_LIMIT=$$(($(MINUTES) * 20 + 900)) bash Tests/Scenarios/Models/faults.sh '$(PROGRAM)' \
	    $$(($(MINUTES) * 20)) '$(SEED)'
	TIME_LIMIT=$$(($(MINUTES) * 20 + 900)) bash Tests/Scenarios/Cluster/faults.sh '$(PROGRAM)' $(abspath $(HISTORY)) \
	    $$(($(MINUTES) * 20)) '$(SEED)' seaweedfs '$(abspath $(PREVIOUS))'

MACHINE_PACKAGES := busybox-static debian-archive-keyring dpkg-dev e2fsprogs git iproute2 lz4 $\
	mmdebstrap openssl python3 qemu-system-x86 qemu-utils systemd xz-utils zstd
DEBIAN ?= 12 13
STEPS ?=
# The last release with MLServer as its built-in runtime, and without tunnels between nodes of one link.
EARLIER ?= .build/7364003/.build/release/keelson
UPGRADES := $(filter upgrade,$(or $(STEPS),upgrade))
test-machine: $(if $(KEELSON),,keelson) $(if $(UPGRADES),$(PREVIOUS)) ## Installs the package on emulated machines; as root (DEBIAN= STEPS= SEED=)
	@$(call install,$(MACHINE_PACKAGES))
	$(MACHINE)/main.py --keelson '$(PROGRAM)' --releases $(DEBIAN) $(if $(STEPS),--steps $(STEPS)) \
	    $(if $(UPGRADES),--previous '$(PREVIOUS)') $(if $(SEED),--seed $(SEED))

test-upgrade: application-tools $(if $(KEELSON),,keelson) $(PREVIOUS) ## Upgrades a running cluster from the last release; as root (PREVIOUS=)
	bash Tests/Scenarios/Upgrades/there-and-back.sh '$(PROGRAM)' '$(abspath $(PREVIOUS))'
	bash Tests/Scenarios/Upgrades/upgrade-pods.sh '$(PROGRAM)' '$(abspath $(PREVIOUS))'
	bash Tests/Scenarios/Shop/upgrade.sh '$(PROGRAM)' '$(abspath $(PREVIOUS))'
	bash Tests/Scenarios/Network/public-site.sh '$(PROGRAM)' '$(abspath $(PREVIOUS))'
	bash Tests/Scenarios/Node/logs.sh '$(PROGRAM)' '$(abspath $(PREVIOUS))'
	bash Tests/Scenarios/Sync/run.sh '$(PROGRAM)' previous '$(abspath $(PREVIOUS))'
	bash Tests/Scenarios/Upgrades/upgrade-runtimes.sh '$(PROGRAM)' '$(abspath $(PREVIOUS))' 1
	bash Tests/Scenarios/Upgrades/recorder-in-flight.sh '$(PROGRAM)' '$(abspath $(PREVIOUS))'

full-builds: application-tools model-servers $(RELEASED) $(EARLIER) $(PREVIOUS) ## Builds what `make test-full` needs besides the binary and the tests
	$(call build_only,$(PLANTED_MODULES) simulate ClusterSimulator keelson)
	$(BUILD_FUZZER)

test-upgrade-earlier: tools $(if $(KEELSON),,keelson) $(EARLIER) ## Upgrades the runtimes and pod routing of an earlier release; as root (EARLIER=)
	bash Tests/Scenarios/Upgrades/upgrade-libraries.sh '$(PROGRAM)' '$(abspath $(EARLIER))'
	@$(TRAIN) sklearn-3 && $(TRAIN) $(RELEASED_SERVER)
	bash Tests/Scenarios/Upgrades/upgrade-runtimes.sh '$(PROGRAM)' '$(abspath $(EARLIER))'
	bash Tests/Scenarios/Network/routing.sh '$(PROGRAM)' '$(abspath $(EARLIER))'
	bash Tests/Scenarios/Network/rented.sh '$(PROGRAM)' cloud '$(abspath $(EARLIER))'

test-arm64: tools $(if $(KEELSON),,keelson) ## Builds the archive for arm64, and runs it under qemu-user; as root
	$(MAKE) --no-print-directory dist ARCH=arm64 KEELSON=
	bash Tests/Scenarios/Packaging/arm64.sh '$(PROGRAM)' $(abspath $(DIST))/keelson-*-linux-arm64.tar.gz

soak: tools $(if $(KEELSON),,keelson) ## Churns objects on a node, and fails if anything grows; as root (MINUTES=)
	bash Tests/Scenarios/Cluster/soak.sh '$(PROGRAM)' $(if $(filter file,$(origin MINUTES)),60,$(MINUTES))

test-containment: test-deps ## Breaks the work for one object on three servers under load; as root
	@$(call build_only,keelson)
	bash Tests/Scenarios/Cluster/containment.sh $(TESTED)/keelson

# Its programs are only unpacked, and come first on the tests' PATH.
CONTAINERD2 := $(abspath $(TOOLS))/containerd2
test-containerd2: tools ## Runs the container scenarios on containerd 2; as root (FILTER=pattern)
	@$(call install,debian-archive-keyring)
	@[ -d $(CONTAINERD2) ] || $(MACHINE)/debian.py sid containerd $(CONTAINERD2)
	@$(call conda,runc,runc)
	@ln -sf $(abspath $(TOOLS))/runc/bin/runc $(CONTAINERD2)/usr/bin
	@$(CONTAINERD2)/usr/bin/containerd --version | grep ' v\?2\.'
	@$(call build_only,ContainerTests ScenarioTests)
	PATH=$(CONTAINERD2)/usr/bin:$$PATH KEELSON_TEST_PATH=$(CONTAINERD2)/usr/bin $(TEST) $(LIVE_WIDTH) \
	    --filter '^(ContainerTests|ScenarioTests\.(Full)?NodeScenarioTests)[./]$(if $(FILTER),.*$(FILTER))'

newcomer: tools ## Follows README.md from an empty directory, with the real build (some 10 minutes)
	@$(call build_only,PackagingEndToEndTests)
	KEELSON_NEWCOMER_BUILDS=1 $(TEST) --filter '^PackagingEndToEndTests\.NewcomerTests'

test-kserve-samples: test-deps tools $(if $(KEELSON),,keelson) ## Applies the samples of a checkout of KServe; as root (KSERVE=DIR)
	bash Tests/Scenarios/Models/run.sh '$(PROGRAM)' process kserve_samples '$(abspath $(KSERVE))'

test-charts: tools $(if $(KEELSON),,keelson) ## Compares sets of public charts with Helm in a second cluster; as root (CHARTS=directories)
	TIME_LIMIT=3600 bash Tests/Scenarios/Sync/run.sh '$(PROGRAM)' helm_oracle $(abspath $(CHARTS))

CONFORMANCE := PYTHONPATH=$(TOOLS)/python /usr/bin/python3 -B Tests/API/APIEndToEndTests/Python/conformance

conformance: tools $(if $(KEELSON),,keelson) ## Compares with kube-apiserver (CORPUS=DIR, or SEED=1 COUNT=1000 SEQUENCES=200)
	$(CONFORMANCE)/conformance.py '$(PROGRAM)' $(if $(CORPUS),--corpus '$(CORPUS)') \
	    $(if $(SEED),--seed $(SEED)) $(if $(COUNT),--count $(COUNT)) $(if $(SEQUENCES),--sequences $(SEQUENCES))

conformance-release: tools $(if $(KEELSON),,keelson) ## Checks the kinds against the served release's client and fixtures (FIXTURES=DIR)
	$(if $(FIXTURES),,$(error name testdata/HEAD of a checkout of kubernetes/api, as in: FIXTURES=../api/testdata/HEAD))
	$(PIP) --upgrade --target $(TOOLS)/newest 'kubernetes==$(subst 1.,,$(SERVED_RELEASE)).*'
	$(subst $(TOOLS)/python,$(TOOLS)/newest,$(CONFORMANCE))/newest_client.py '$(PROGRAM)'
	@$(call build_only,BackupsTests)
	KUBERNETES_FIXTURES='$(abspath $(FIXTURES))' $(TEST) --filter StorageVersionTests

conformance-controllers: tools $(if $(KEELSON)$(COVERAGE),,keelson) ## Compares with Kubernetes' controllers and scheduler (SEED=1 SEQUENCES=100 COVERAGE=yes)
	@$(if $(COVERAGE),export KEELSON_COVERED=Planning; $(call build_only,keelson))
	$(CONFORMANCE)/controllers.py $(if $(COVERAGE),$(TESTED)/keelson --coverage,'$(PROGRAM)') $(if $(SEED),--seed $(SEED)) $(if $(SEQUENCES),--sequences $(SEQUENCES))

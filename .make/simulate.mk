# The deterministic simulator and the fuzzers.

# Seeds of one simulator run, and the one seed to replay with its trace.
SEEDS ?= 200
FIRST_SEED ?= 1
SEED ?=
# Operations a second that the simulator's clients keep up; nothing for each seed's own choice.
RATE ?=
# raft, multi-paxos, leaderless-paxos, or paxos for both.
CONSENSUS ?= raft
SIMULATE = $(TESTED)/simulate

mutants cluster-mutants test-planted test-containment full-builds: PLANTED := yes

simulate: unit-deps ## Runs simulated clusters (SEEDS=count FIRST_SEED=n or SEED=n; CONSENSUS=paxos)
	@$(call build_only,simulate)
	@for consensus in $(if $(filter paxos,$(CONSENSUS)),multi-paxos leaderless-paxos,$(CONSENSUS)); do \
	    echo "== $$consensus"; \
	    $(SIMULATE) run --consensus $$consensus $(if $(RATE),--rate $(RATE)) \
	        $(if $(SEED),--seed $(SEED) --trace,--seeds $(SEEDS) --first-seed $(FIRST_SEED)) || exit; \
	done

compare-consensus: unit-deps ## Measures Raft, Multi-Paxos and leaderless Paxos in the simulator
	@$(call build_only,simulate)
	@$(SIMULATE) compare

determinism: unit-deps ## Runs each seed twice and compares (SEEDS=count)
	@$(call build_only,simulate)
	$(SIMULATE) determinism --seeds $(if $(IS_BUILT),20,$(SEEDS))

mutants: unit-deps ## Counts the seeds it takes to notice each deliberate bug (ONLY=name)
	@$(call build_only,simulate)
	$(SIMULATE) $(if $(filter raft,$(CONSENSUS)),,paxos-)mutants $(if $(ONLY),--only $(ONLY))

# Long runs use the modules of the release build.
CLUSTER_SIMULATOR := .build/release/ClusterSimulator
SWIFT_RESOURCES = $(shell $(SWIFT) -print-target-info | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')
BUILD_CLUSTER_SIMULATOR = KEELSON_SWIFT_RESOURCES='$(SWIFT_RESOURCES)' KEELSON_COMMIT=$(COMMIT) $(BUILD) $(RELEASE) --product ClusterSimulator

simulate-cluster: unit-deps ## Runs servers and agents under faults (SEEDS=count FIRST_SEED=n or SEED=n, or CENSUS=agents; FLAGS=)
	@$(BUILD_CLUSTER_SIMULATOR)
	@$(CLUSTER_SIMULATOR) $(if $(CENSUS),--census $(CENSUS),$(if $(SEED),--seed $(SEED) --shrink,--seed $(FIRST_SEED) --seeds $(SEEDS))) $(FLAGS)

cluster-mutants: unit-deps ## Searches generated seeds for each planted bug (ONLY=name)
	@$(call build_only,ClusterSimulator)
	$(TESTED)/ClusterSimulator --seeds 2000 --expose $(or $(ONLY),all)
	$(if $(ONLY),,$(TESTED)/ClusterSimulator --sets --expose-set-faults)

# The test modules with tests that need a planted bug.
PLANTED_MODULES ?= $(sort $(shell grep -rl 'if SIMULATION' Tests | cut -d/ -f3))
test-planted: unit-deps ## Checks that the unit tests and both simulators notice planted bugs
	@$(call build_only,$(PLANTED_MODULES) simulate ClusterSimulator)
	$(SIMULATE) canary
	$(TEST)
	$(TESTED)/ClusterSimulator --seeds 10 --expose forgetsRevocation

cluster-seeds: unit-deps ## Runs the cluster simulator's fixed seeds, on the development build
	@$(call build_only,ClusterSimulator)
	$(TESTED)/ClusterSimulator --seeds 2 --twice
	$(TESTED)/ClusterSimulator --seed 3 --seeds 14
	$(TESTED)/ClusterSimulator --census 30
	$(TESTED)/ClusterSimulator --sets --seeds 4
	$(TESTED)/ClusterSimulator --sets --seed 7575
	$(TESTED)/ClusterSimulator --sets --seed 944375777
	$(TESTED)/ClusterSimulator --seed 31613 --steps backUp:s3:7315,rotate:s1:351,wait:s1:25000,passYears:s1:8719,restoreBeside:s3:2
	$(TESTED)/ClusterSimulator --seed 61334 --steps deletePods:a2:69,snapshot:s1:20,cut:a2:25000,mend:a2:5000,revert:s1:327
	$(TESTED)/ClusterSimulator --seed 601585 --steps passMonths:s1:0,passMonths:s1:0,drain:a1:500,passMonths:s1:0,pause:s1:25,start:s1:279,cutOneWay:a1:2160,upgrade:a1:7455
	$(TESTED)/ClusterSimulator --seed 4 --steps upgrade:a1:10
	$(TESTED)/ClusterSimulator --backups --seeds 4
	$(TESTED)/ClusterSimulator --backups --seed 21
	$(TESTED)/ClusterSimulator --backups --seed 124
	$(TESTED)/ClusterSimulator --backups --seed 40
	$(TESTED)/ClusterSimulator --backups --seed 9162
	$(TESTED)/ClusterSimulator --seed 811296 --steps rotate:s1:2601,crash:s1:20587,rollOut:a1:106,wait:s1:110000
	$(TESTED)/ClusterSimulator --seed 700807 --steps snapshot:s1:7342,deleteNode:a2:2,snapshot:s1:2637,rollOut:a2:118,add:a2:215,killContainers:a2:17,revert:s1:71,rotate:s1:291,wait:s1:25000,finishRotation:s1:7737,cut:a2:298,revert:s1:14

# Seconds that each of the four kinds of simulation gets.
SEED_SECONDS ?= 120
test-seeds: unit-deps ## Runs both simulators on new seeds, for a time (SEED_SECONDS=each KEELSON_SEED=first)
	@$(call build_only,simulate ClusterSimulator)
	@.ci/for-a-time $(SEED_SECONDS) $(FRESH_SEED) 50 $(SIMULATE) run --first-seed
	@for mode in '' --sets --backups; do \
	    .ci/for-a-time $(SEED_SECONDS) $(FRESH_SEED) 2 $(TESTED)/ClusterSimulator $$mode --seed || exit; \
	done

TARGETS ?= yaml protobuf http1 dns
FUZZ_SECONDS ?= 600
BUILD_FUZZER = KEELSON_FUZZ=yes KEELSON_ONLY=fuzz $(BUILD) --scratch-path .build-fuzz $(LOOP) --product fuzz
# The corpus grows from run to run. An input that fails is kept beside it.
fuzz: deps ## Runs libFuzzer on the parsers (TARGETS=yaml protobuf http1 dns; FUZZ_SECONDS=each)
	$(BUILD_FUZZER)
	@for target in $(TARGETS); do \
	    echo "== $$target"; mkdir -p .build-fuzz/corpus/$$target; \
	    .build-fuzz/debug/fuzz $$target .build-fuzz/corpus/$$target -max_total_time=$(FUZZ_SECONDS) \
	        -max_len=4096 -timeout=60 -verbosity=0 -print_funcs=0 -print_final_stats=1 \
	        -artifact_prefix=.build-fuzz/$$target- || exit; \
	done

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

mutants cluster-mutants: PLANTED := yes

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
	$(SIMULATE) determinism --seeds $(SEEDS)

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

TARGETS ?= yaml protobuf http1 dns
FUZZ_SECONDS ?= 600
# The corpus grows from run to run. An input that fails is kept beside it.
fuzz: deps ## Runs libFuzzer on the parsers (TARGETS=yaml protobuf http1 dns; FUZZ_SECONDS=each)
	KEELSON_FUZZ=yes KEELSON_ONLY=fuzz $(BUILD) --scratch-path .build-fuzz $(LOOP) --product fuzz
	@for target in $(TARGETS); do \
	    echo "== $$target"; mkdir -p .build-fuzz/corpus/$$target; \
	    .build-fuzz/debug/fuzz $$target .build-fuzz/corpus/$$target -max_total_time=$(FUZZ_SECONDS) \
	        -max_len=4096 -timeout=60 -verbosity=0 -print_funcs=0 -print_final_stats=1 \
	        -artifact_prefix=.build-fuzz/$$target- || exit; \
	done

# Compiler settings and builds.

# The compiler spends a tenth of its time in malloc; with huge pages and larger caches much less.
COMPILER_HEAP := GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=60000:$\
	glibc.malloc.top_pad=67108864:glibc.malloc.mmap_threshold=33554432
SWIFT ?= swift
BUILD := $(COMPILER_HEAP) $(SWIFT) build
# What is shipped and measured: the Swift runtime inside of the program, so that it runs anywhere.
# Lines for a debugger (DEBUG_INFO=dwarf) take a ninth of the build; names of functions are there
# without them. The toolchain's own linker is the quicker one.
DEBUG_INFO ?= none
# The compiler's checks of its own work do not change what it writes.
NO_VERIFIERS := -disable-ast-verifier -disable-llvm-verify -sil-verify-none
RELEASE := --configuration release --static-swift-stdlib -debug-info-format $(DEBUG_INFO) $\
	-Xswiftc -use-ld=lld $(foreach flag,$(NO_VERIFIERS),-Xswiftc -Xfrontend -Xswiftc $(flag))
# Where the release build with the simulator's deliberate bugs lives, apart from the shipped one.
# It is bound by the processor: linked statically, optimised across modules, and without the
# run-time check of exclusive access, which the unit tests keep, it is a fifth faster.
SIMULATION := --configuration release --scratch-path .build-simulate \
	-Xswiftc -DSIMULATION -Xswiftc -cross-module-optimization -Xswiftc -enforce-exclusivity=unchecked \
	--static-swift-stdlib
LOOP := -debug-info-format $(DEBUG_INFO) -Xswiftc -use-ld=lld
# All tests share one build of programs and tests, with few modules optimised (see Package.swift).
TESTED := .build-test/release
# Set by `make test` once the tests are built.
IS_BUILT ?=
SIMULATE := $(if $(IS_BUILT),$(TESTED),.build-simulate/release)/simulate
# Tests run without the package manager, which would let only one run at a time.
TEST := $(TESTED)/keelsonPackageTests.xctest --testing-library swift-testing
# Builds the subjects and modules that it is given, and what they import (see Package.swift).
build_only = $(if $(IS_BUILT),true,KEELSON_COMMIT=$(COMMIT) KEELSON_TESTED=yes KEELSON_ONLY='$(strip $(1))' $\
	$(BUILD) --configuration release --scratch-path .build-test --disable-xctest $(LOOP) --build-tests)
# What `keelson --version` names.
COMMIT := $(shell git describe --always --dirty --exclude '*' 2>/dev/null || echo unknown)

# The program that `make run` starts and that end-to-end tests drive. Nothing is built for
# `make run` if it is named.
KEELSON ?=
ifneq ($(KEELSON),)
override KEELSON := $(abspath $(KEELSON))
export KEELSON
endif
PROGRAM := $(if $(KEELSON),$(abspath $(KEELSON)),$(CURDIR)/.build/release/keelson)

build: ## Builds all programs for release
	KEELSON_COMMIT=$(COMMIT) $(BUILD) $(RELEASE)

keelson: .build/release/keelson ## Builds keelson alone for release

# The package manager takes up to ten seconds to find that nothing has changed.
.build/release/keelson: .make/build.mk Package.swift .build/commit-$(COMMIT) $(shell find Sources)
	@[ -x $@ ] || echo "building keelson: 10 to 25 minutes the first time on two idle cores"
	@KEELSON_COMMIT=$(COMMIT) $(BUILD) $(RELEASE) --product keelson
	@touch $@

.build/commit-%:
	@mkdir -p .build && rm -f .build/commit-* && touch $@

# The binary of an earlier commit.
.build/%/.build/release/keelson:
	mkdir -p .build/$* && git archive $* | tar -x -C .build/$*
	cd .build/$* && $(BUILD) $(RELEASE) --product keelson

clean: ## Removes everything that was built
	rm -rf .build .build-amd64 .build-arm64 .build-simulate .build-test

ifeq ($(IS_BUILT),)
# The package manager knows best whether anything must be built again.
.PHONY: $(SIMULATE)
$(SIMULATE):
	$(BUILD) $(SIMULATION) --product simulate
endif

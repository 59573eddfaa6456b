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
# With a section for each function, `make tuned` can put them in order without compiling again.
RELEASE := --configuration release --static-swift-stdlib -debug-info-format $(DEBUG_INFO) $\
	-Xswiftc -use-ld=lld $(foreach flag,$(NO_VERIFIERS) -function-sections,-Xswiftc -Xfrontend -Xswiftc $(flag))
LOOP := -debug-info-format $(DEBUG_INFO) -Xswiftc -use-ld=lld
# `make run` and all tests share the development build, in which few modules are optimised (see Package.swift).
# PLANTED=yes makes a second one with the simulators' planted bugs.
PLANTED ?=
SCRATCH = $(if $(PLANTED),.build-planted,.build-test)
TESTED = $(SCRATCH)/release
# Tests run without the package manager, which would let only one run at a time.
TEST = $(TESTED)/keelsonPackageTests.xctest --testing-library swift-testing
# Builds the subjects and modules that it is given, and what they import (see Package.swift).
build_only = KEELSON_COMMIT=$(COMMIT) KEELSON_DEVELOPMENT=$(if $(PLANTED),planted,yes) $\
	KEELSON_ONLY='$(strip $(1))' $(BUILD) --configuration release --scratch-path $(SCRATCH) --disable-xctest $(LOOP) --build-tests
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

build: deps ## Builds all programs for release
	KEELSON_COMMIT=$(COMMIT) $(BUILD) $(RELEASE)

# .build/release/keelson is the optimised or the development build, and a stamp beside it says which.
# The stamps also save the ten seconds that the package manager takes to find that nothing has changed.
PROGRAM_SOURCES := .make/build.mk Package.swift .build/commit-$(COMMIT) $(shell find Sources)

keelson: deps .build/optimised ## Builds the optimised binary, .build/release/keelson

.build/optimised: $(PROGRAM_SOURCES)
	@[ -d .build/release/keelson.product ] || echo "building keelson: 10 to 25 minutes the first time on two idle cores"
	@rm -f .build/development .build/release/keelson
	@KEELSON_COMMIT=$(COMMIT) $(BUILD) $(RELEASE) --product keelson
	@touch $@

.build/release/keelson: .build/optimised

development: ## Puts the development build there, unless the optimised binary is up to date
	@$(MAKE) --no-print-directory --question .build/optimised || $(MAKE) --no-print-directory --silent .build/development

.build/development: $(PROGRAM_SOURCES)
	@[ -x $(TESTED)/keelson ] || echo "building keelson: 8 to 18 minutes the first time on two idle cores"
	@$(call build_only,keelson)
	@rm -f .build/optimised
	@directory=$$(readlink $(TESTED)) && mkdir -p .build/$$directory && ln -sfn $$directory .build/release
	@cp --remove-destination $(TESTED)/keelson .build/release/keelson
	@touch $@

.build/commit-%:
	@mkdir -p .build && rm -f .build/commit-* && touch $@

# The binary of an earlier commit.
$(CURDIR)/.build/%/.build/release/keelson:
	mkdir -p .build/$* && git archive $* | tar -x -C .build/$*
	cd .build/$* && $(BUILD) $(RELEASE) --product keelson

clean: ## Removes everything that was built
	rm -rf .build .build-amd64 .build-arm64 .build-fuzz .build-planted .build-test .build-tuned

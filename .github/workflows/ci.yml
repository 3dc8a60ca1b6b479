# Runs the quick checks and all tests that need no cluster, on every push. `.ci/run` also tests whole clusters, but needs
# a dedicated machine: root on Debian 12.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions: {}

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

env:
  NO_COLOR: "1"

jobs:
  test:
    runs-on: ubuntu-24.04
    # The tests compile Kubernetes first. docs/development/ci.md has the times.
    timeout-minutes: 150
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: denoland/setup-deno@667a34cdef165d8d2b2e98dde39547c9daac7282 # v2.0.4
        with:
          deno-version: 2.9.6
      - run: deno ci
      - run: deno task ok
      - run: deno task release check
      - run: deno task compile
      - name: Free disk space for the build of Kubernetes
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - run: .ci/github-tools
      # Some tests need root for namespaces. The task installs missing tools, and fails if it must skip a test.
      - run: sudo --preserve-env=NO_COLOR env "PATH=$PATH" deno task test --all --complete

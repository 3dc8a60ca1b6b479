# Checks every day what changes outside this repository: the public packages, keys, files and images. No other test
# uses them. docs/development/ci.md says what to do if it fails.
name: sources

on:
  schedule:
    - cron: "23 4 * * *"
  workflow_dispatch:

permissions: {}

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

env:
  NO_COLOR: "1"

jobs:
  sources:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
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
      - run: deno task sources

  # pack has its own client for these servers, and downloads every layer of the images.
  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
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
      - run: >-
          deno task hakube init --masters 10.0.0.10 --addons all,cert-manager,flux
          --metallb-addresses 10.0.0.200-220
      - run: >-
          deno task hakube pack --output site.tar --system debian-13,rhel-9
          --distribution-mirror https://deb.debian.org/debian,https://deb.debian.org/debian-security

  demo:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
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
      # With --public, the demo fails if a server does not answer. A build from source would hide that.
      - run: sudo --preserve-env=NO_COLOR env "PATH=$PATH" deno task demo --public --yes
      # The demo only renders a sample on a computer that cannot run machines.
      - run: sudo test -e demo/demo.json
      - if: always()
        run: sudo --preserve-env=NO_COLOR env "PATH=$PATH" deno task demo:down

  # The lab's containers have cgroup v1 and a local mirror. These machines have what users have.
  three-masters:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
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
      - run: tests/lab/lab packages machines | xargs --no-run-if-empty sudo scripts/install_packages.sh
      - run: sudo --preserve-env=NO_COLOR env "PATH=$PATH" deno task lab three-masters --public

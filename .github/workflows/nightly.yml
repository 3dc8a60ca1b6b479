# Runs one seventh of the long tests with whole clusters every night. See .ci/nightly.
name: nightly

on:
  schedule:
    - cron: "41 1 * * *"
  workflow_dispatch:
    inputs:
      part:
        description: A part from 1 to 7. The default is the day of the week.

permissions: {}

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

env:
  NO_COLOR: "1"

jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          # Scenarios run released versions of hakube from their commits.
          fetch-depth: 0
      - name: Free disk space for the lab
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - run: .ci/github-tools
      - env:
          PART: ${{ inputs.part }}
        run: sudo --preserve-env=NO_COLOR env "PATH=$PATH" .ci/nightly ${PART:+"$PART"}

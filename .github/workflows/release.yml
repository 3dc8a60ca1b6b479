# The tag v0.1.0 creates a draft of release 0.1.0, which a maintainer reviews and publishes. If you start this workflow
# manually, it tests the release on any branch, but publishes nothing. The steps are in scripts/release/ and
# scripts/compile/. docs/development/releases.md explains the reasons.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions: {}

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

env:
  NO_COLOR: "1"

jobs:
  build:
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
      - name: Check that the tag matches the program, the changelog and the results of the lab
        if: github.ref_type == 'tag'
        run: deno task release check "$GITHUB_REF_NAME"
      - run: deno task ok
      - run: deno task compile --all
      - name: Free disk space for the build of Kubernetes
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - run: .ci/github-tools
      - name: Run all tests without a cluster with the binary; a skipped test fails
        run: |
          binary=$(echo dist/hakube-*-linux-x64)
          sudo --preserve-env=NO_COLOR env "PATH=$PATH" "HAKUBE_BIN=$binary" deno task test --all --complete
      - name: Create the bill of materials, checksums and release notes
        run: |
          SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
          export SOURCE_DATE_EPOCH
          deno task release gather
          deno task release notes \
            "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME" >notes.md
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: release
          path: |
            dist/hakube-*
            dist/install.sh
            dist/SHA256SUMS
            notes.md
          if-no-files-found: error
          retention-days: 7

  # Installs the files that will be published on each platform, without Deno.
  try:
    needs: build
    strategy:
      matrix:
        machine: [ubuntu-24.04, ubuntu-24.04-arm, macos-15-intel, macos-15]
    runs-on: ${{ matrix.machine }}
    timeout-minutes: 10
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: release
          path: release
      - run: sh scripts/release/try.sh release/dist

  publish:
    if: github.ref_type == 'tag'
    needs: [build, try]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    # This job can sign and publish, so it runs no code from this repository.
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: release
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-checksums: dist/SHA256SUMS
      - name: Create the draft
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --draft \
            --title "hakube ${GITHUB_REF_NAME#v}" --notes-file notes.md dist/*

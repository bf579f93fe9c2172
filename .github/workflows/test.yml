# The checks of .ci/run, in parallel jobs.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  # The nightly run has no cache, so it shows that a fresh machine passes.
  schedule:
    - cron: "23 3 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  # A newer compiler brings new lints, so raise this version in a commit of its own.
  RUSTUP_TOOLCHAIN: 1.100.1
  # All random cases, as in ./test all.
  CHAT_THOROUGH: 1

jobs:
  test:
    name: ./test ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 55
    container:
      image: rust:1.100.1-bookworm
      # The tests create network namespaces and loop devices, and kill processes that something has to reap.
      options: --privileged --init --shm-size 2g
    strategy:
      fail-fast: false
      matrix:
        part: [lints, licences, web, rust-all, examples, readme, e2e, browsers, clusters, comments]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: rustup component add clippy rustfmt
      - uses: Swatinem/rust-cache@v2
        if: github.event_name != 'schedule'
        with:
          key: ${{ matrix.part }}
          save-if: ${{ github.ref == 'refs/heads/main' }}
      - run: ./test ${{ matrix.part }}

  advisories:
    # A new advisory is no fault of a pull request.
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    container: rust:1.100.1-bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: ./test advisories

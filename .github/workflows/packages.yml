# Builds the packages for a tag such as v0.7.0, and attaches them to a draft of the release.
name: Packages

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The packages need a C library at least as new as that of the machine which builds them.
    container: rust:1.100.1-bookworm
    env:
      RUSTUP_TOOLCHAIN: 1.100.1
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check that the tag has the version of Cargo.toml
        run: grep -x "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - name: Install the compilers for the static programs
        run: |
          dpkg --add-architecture arm64
          apt-get update
          apt-get install -y --no-install-recommends musl-dev:amd64 musl-dev:arm64 gcc-aarch64-linux-gnu tzdata
      - run: ./package
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          if-no-files-found: error
          path: |
            target/package/*.deb
            target/package/*.rpm
            target/package/*.tar.gz
            target/package/SHA256SUMS

  # A separate job, so that no library's build script runs with the right to write.
  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}

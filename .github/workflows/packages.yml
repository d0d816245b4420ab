# SPDX-License-Identifier: Apache-2.0
# Builds the artifacts of a release on Debian 12 and the packages for Debian 13, and installs each
# release's packages where nothing else is. For a tag, it also makes the signed apt repository:
# see packaging/README.md. It publishes nothing. This workflow has not run on GitHub yet.
name: Packages
on:
  workflow_dispatch:
  pull_request:
  push:
    branches: [main]
    tags: ['v*']
permissions:
  contents: read
defaults:
  run:
    shell: bash

jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
    runs-on: ubuntu-24.04
    container: debian:${{ matrix.debian }}
    timeout-minutes: 40
    env:
      DEBFULLNAME: ${{ vars.DEBFULLNAME }}
      DEBEMAIL: ${{ vars.DEBEMAIL }}
    steps:
      # Without git the checkout is no repository, and has no commit to export.
      - name: Prepare
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Build every artifact
        if: ${{ matrix.debian == 12 }}
        run: scripts/package-all --yes out
      - name: Build the packages for this release
        if: ${{ matrix.debian != 12 }}
        run: |
          apt-get build-dep -y -qq ./packaging
          mkdir out
          scripts/package out
      - uses: actions/upload-artifact@v4
        with:
          name: failoverd-debian-${{ matrix.debian }}
          path: out
          if-no-files-found: error

  install:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
    runs-on: ubuntu-24.04
    container: debian:${{ matrix.debian }}
    timeout-minutes: 15
    env:
      DEBIAN_FRONTEND: noninteractive
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: failoverd-debian-${{ matrix.debian }}
      - name: Install, run and purge
        run: |
          apt-get update -qq
          apt-get install -y --no-install-recommends \
            ./failoverd_*.deb ./failoverd-drivers_*.deb ./failoverd-web_*.deb \
            ./cockpit-failoverd_*.deb ./failoverd-ansible_*.deb
          failoverd version
          apt-get purge -y failoverd failoverd-drivers failoverd-web \
            cockpit-failoverd failoverd-ansible
          apt-get install -y --no-install-recommends ./failoverd-witness_*.deb
          failoverd version

  repository:
    if: ${{ github.ref_type == 'tag' }}
    needs: install
    runs-on: ubuntu-24.04
    environment: release
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          pattern: failoverd-debian-*
      - name: Make and sign the apt repository
        env:
          APT_SIGNING_KEY: ${{ secrets.APT_SIGNING_KEY }}
        run: |
          : "${APT_SIGNING_KEY:?this secret is not set; see packaging/README.md}"
          GNUPGHOME=$(mktemp -d)
          export GNUPGHOME
          trap 'rm -rf "$GNUPGHOME"' EXIT
          gpg --batch --import <<<"$APT_SIGNING_KEY"
          key=$(gpg --list-secret-keys --with-colons | awk -F : '$1 == "fpr" && !n++ { print $10 }')
          scripts/apt-repository "$key" apt bookworm=failoverd-debian-12 trixie=failoverd-debian-13
      - uses: actions/upload-artifact@v4
        with:
          name: failoverd-apt-repository
          path: apt
          if-no-files-found: error

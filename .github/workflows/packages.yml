# SPDX-License-Identifier: Apache-2.0
# Builds the artifacts of a release on Debian 12 and the packages for Debian 13, and installs each
# release's packages where nothing else is. It publishes nothing. This workflow has not run on
# GitHub yet.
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
          . scripts/lib/prepare.sh
          # shellcheck disable=SC2154 # set by the line above
          need_packages "${packages_build[@]}" "${packages_gate[@]}" dpkg-dev python3 systemd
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

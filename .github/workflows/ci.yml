# SPDX-License-Identifier: Apache-2.0
# Runs `scripts/test ci`. This workflow has not run on GitHub yet.
name: Tests
on:
  workflow_dispatch:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    # Not on the runner's Ubuntu: the build for Windows takes its libraries from Debian's sources.
    container:
      image: debian:12
      # The tests make namespaces, control groups, BPF programs and containers of their own. They
      # need an init that reaps orphans, and a /tmp that is no overlay, to put overlays on it.
      options: --privileged --cgroupns=host --init --volume /tmp
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    steps:
      # Without git the checkout is no repository, and the simulator has the same seeds every time.
      - name: Prepare
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          # The runner's kernel denies users the capabilities in their own user namespaces.
          limit=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
          [ ! -e "$limit" ] || echo 0 >"$limit"
      # One commit is enough: only the part `versions` needs the history, and it is not in this set.
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # Without it, the tests of PowerShell and of these workflows are skipped.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
          post-cleanup: none
      - run: scripts/test --yes ci
      # In an archive, because an artifact cannot have every character in the name of a file.
      - name: Collect the logs
        if: ${{ failure() }}
        run: |
          shopt -s nullglob
          tar -czf logs.tar.gz --ignore-failed-read build/test-logs build*/*-failures
      - uses: actions/upload-artifact@v4
        if: ${{ failure() }}
        with:
          name: logs
          path: logs.tar.gz

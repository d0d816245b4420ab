# SPDX-License-Identifier: Apache-2.0
# Runs parts of one set of scripts/test as parallel jobs. This workflow has not run on GitHub yet.
name: Parts
on:
  workflow_call:
    inputs:
      set:
        description: The set of scripts/test.
        type: string
        required: true
      minutes:
        description: The time limit of each job.
        type: number
        required: true
permissions:
  contents: read
defaults:
  run:
    shell: bash
env:
  SET: ${{ inputs.set }}

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # The pieces of a part, whose names have a dash, share a build and therefore a job.
      - id: list
        run: |
          parts=$(bash scripts/test --list "$SET" | sed 's/[- ].*//' |
            jq -cnR '[inputs] | unique')
          echo "parts=$parts" >>"$GITHUB_OUTPUT"

  test:
    needs: list
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    # Not on the runner's Ubuntu: the build for Windows takes its libraries from Debian's sources.
    container:
      image: debian:12
      # The tests make namespaces, control groups, BPF programs and containers of their own. They
      # need an init that reaps orphans, and a /tmp that is no overlay, to put overlays on it.
      options: --privileged --cgroupns=host --init --volume /tmp
    timeout-minutes: ${{ inputs.minutes }}
    steps:
      # Without git the checkout is no repository.
      - name: Prepare
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          # The runner's kernel denies users the capabilities in their own user namespaces.
          limit=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
          [ ! -e "$limit" ] || echo 0 >"$limit"
      # The part `versions` builds an earlier commit.
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: ${{ matrix.part == 'versions' && '0' || '1' }}
      # PowerShell, some linters and newer servers come from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
          post-cleanup: none
      # The daemon runs no test program as root that the runner's user could change.
      - name: Give the checkout to root
        run: |
          chown -R root:root .
          chown root:root .. ../..
      - run: scripts/test --yes "$SET" "$PART"
        env:
          PART: ${{ matrix.part }}
      # In an archive, because an artifact cannot have every character in the name of a file.
      - name: Collect the logs
        if: ${{ failure() }}
        run: |
          shopt -s nullglob
          tar -czf logs.tar.gz --ignore-failed-read build/test-logs build*/*-failures
      - uses: actions/upload-artifact@v4
        if: ${{ failure() }}
        with:
          name: logs-${{ inputs.set }}-${{ matrix.part }}
          path: logs.tar.gz

# SPDX-License-Identifier: Apache-2.0
# Runs the tests that are too slow for each change. This workflow has not run on GitHub yet.
name: Long tests
on:
  workflow_dispatch:
  schedule:
    - cron: '17 2 * * 6'
permissions:
  contents: read

jobs:
  release:
    uses: ./.github/workflows/parts.yml
    with:
      set: release
      minutes: 120
  long:
    uses: ./.github/workflows/parts.yml
    with:
      set: long
      minutes: 360

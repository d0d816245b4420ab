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
    uses: ./.github/workflows/parts.yml
    with:
      set: ci
      minutes: 30

name: CI

on:
  push:
    branches: ["**"]
  pull_request:
  # For a tag, release.yml calls this workflow.
  workflow_call:

permissions:
  contents: read

# A push cancels the older run of its branch or pull request.
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  node:
    # The push has already tested a branch of this repository.
    if: github.event_name != 'pull_request' || github.event.pull_request.head.repo.full_name != github.repository
    uses: ./.github/workflows/in-debian.yml
    with:
      node: 26
      command: .ci/run
      timeout-minutes: 75

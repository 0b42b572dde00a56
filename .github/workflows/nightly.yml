name: Nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release-tests:
    uses: ./.github/workflows/in-debian.yml
    with:
      # The oldest supported version. The tests of installations fetch the newer versions themselves.
      node: 20
      command: npm run test:release
      # The run takes about two hours on two cores.
      timeout-minutes: 240

name: Nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: nightly-${{ github.ref }}

jobs:
  # The gate has fixed seeds, so one pass is enough. A commit that has failed runs again, because a skipped night would look like a success.
  earlier:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      actions: read
    outputs:
      passes: ${{ steps.count.outputs.passes }}
    steps:
      - name: Count the runs that this commit has passed
        id: count
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          runs=repos/$GITHUB_REPOSITORY/actions/workflows/nightly.yml/runs
          passes=$(gh api "$runs?head_sha=$GITHUB_SHA&status=success" --jq .total_count)
          echo "passes=$passes" >> "$GITHUB_OUTPUT"

  gate:
    needs: earlier
    if: github.event_name == 'workflow_dispatch' || needs.earlier.outputs.passes == '0'
    uses: ./.github/workflows/in-debian.yml
    with:
      node: 26
      command: npm run test:release
      # On two cores, the first stage takes up to two hours.
      timeout-minutes: 240

  # Each night has a new seed, so a commit that has passed is searched again.
  search:
    uses: ./.github/workflows/in-debian.yml
    with:
      node: 26
      command: npm run test:search
      timeout-minutes: 240

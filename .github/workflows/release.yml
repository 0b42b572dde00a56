# Attaches the tarball, the images and their checksums to the release of a tag. Nothing goes to npm or to an image registry.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    # Unlike the default shell, this one has pipefail.
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  # Each image is built and tried on its own processor.
  build:
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, image: backpack-image }
          - { runner: ubuntu-24.04-arm, image: backpack-image-arm64 }
    runs-on: ${{ matrix.runner }}
    env:
      IMAGE: ${{ matrix.image }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      - name: Check the tag
        run: |
          version=$(node --print "require('./package.json').version")
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has $version. Run npm version, and tag that commit."
            exit 1
          fi
          if [ "$(grep --max-count 1 '^## ' CHANGELOG.md)" != "## $version" ]; then
            echo "::error::Name the top section of CHANGELOG.md $version, and tag that commit."
            exit 1
          fi
          echo "VERSION=$version" >> "$GITHUB_ENV"
      - name: Build the tarball
        if: runner.arch == 'X64'
        run: npm run pack
      - name: Build the image
        run: |
          docker build -f docs/docker/Dockerfile -t "backpack:$VERSION" -t backpack:latest .
          mkdir -p packed/release
          docker save "backpack:$VERSION" backpack:latest | gzip > "packed/release/$IMAGE-$VERSION.tar.gz"
      - name: Get a thumbnail from the image
        run: |
          BACKPACK_SECRET_KEY=$(openssl rand -hex 32)
          export BACKPACK_SECRET_KEY BACKPACK_ACCESS_KEY=admin
          docker run --detach --init --name trial -p 127.0.0.1::12002 -e BACKPACK_ACCESS_KEY -e BACKPACK_SECRET_KEY backpack
          trap 'docker logs trial; docker rm --force trial' EXIT
          server=http://$(docker port trial 12002)
          curl -fsS --retry 60 --retry-delay 1 --retry-all-errors "$server/-/ready"
          signed() {
            curl -fsS --config - --aws-sigv4 aws:amz:us-east-1:s3 -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$@" \
              <<< "user = admin:$BACKPACK_SECRET_KEY"
          }
          signed -T docs/sample.jpg "$server/photos/sample.jpg"
          test "$(signed -o /dev/null -w '%{content_type}' "$server/photos/sample.jpg?fm=webp&w=100")" = image/webp
      - name: Write the checksums
        working-directory: packed/release
        run: sha256sum backpack-* > "SHA256SUMS-$IMAGE"
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.image }}
          path: packed/release
          if-no-files-found: error
          retention-days: 7

  # Only this job may write, so it runs no code of the repository or its dependencies.
  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: backpack-image*
          merge-multiple: true
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          IS_PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          cat SHA256SUMS-* > SHA256SUMS
          sha256sum --check SHA256SUMS
          files=$GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME
          gh release create "$GITHUB_REF_NAME" backpack-* SHA256SUMS --verify-tag --prerelease="$IS_PRERELEASE" \
            --title "Backpack ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($files/CHANGELOG.md) and [how to install]($files/docs/start/install.md)."

# A tag v1.2.3 makes the release 1.2.3: the tests, an image for two platforms, the chart, archives for two platforms and the
# packages of npm, each with its provenance, and a list of what they are made of.
name: release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

# Each job asks for what it needs.
permissions: {}

concurrency:
  group: release
  cancel-in-progress: false

env:
  REGISTRY: ghcr.io

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: '26'
      - name: The tag names the version of the package
        run: test "v$(node --print 'require("./package.json").version')" = "$GITHUB_REF_NAME"
      - run: npm ci
      - run: .ci/install-programs "$RUNNER_TEMP/programs" >> "$GITHUB_ENV"
      - run: .ci/install-node "$RUNNER_TEMP/node" >> "$GITHUB_ENV"
      - run: npm run verify
      - name: Name this repository in the packages, for their provenance and for the links of their pages
        run: |
          npm pkg set --workspaces --include-workspace-root \
            repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
          npm pkg set --workspace raftdb-client repository.directory=packages/client
          npm pkg set --workspace raftctl repository.directory=packages/cli
      - name: Pack the packages, and list those that are installed with the program and those that are bundled in it
        run: |
          mkdir packed
          npm pack --ignore-scripts --pack-destination packed --include-workspace-root --workspace raftdb-client --workspace raftctl
          cp dist/bundled.cdx.json packed
          cp dist/ui/bundled.cdx.json packed/console.cdx.json
          mkdir installed
          cd installed
          npm init --yes
          npm install --ignore-scripts "../packed/raftdb-${GITHUB_REF_NAME#v}.tgz"
          npm sbom --sbom-format cyclonedx > ../packed/installed.cdx.json
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: package
          path: packed/*

  image:
    needs: verify
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
      packages: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: docker/setup-qemu-action@29109295f81e9208d7d86ff1c6c12d2833863392 # v3.6.0
      - uses: docker/setup-buildx-action@e468171a9de216ec08956ac3ada2f0791b6bd435 # v3.11.1
      - uses: docker/login-action@184bdaa0721073962dff0199f1fb9940f07167d1 # v3.5.0
        with:
          registry: ${{ env.REGISTRY }}
          username: ${{ github.actor }}
          password: ${{ secrets.GITHUB_TOKEN }}
      - id: meta
        uses: docker/metadata-action@c1e51972afc2121e065aed6d45c65596fe445f3f # v5.8.0
        with:
          images: ${{ env.REGISTRY }}/${{ github.repository }}
          # No tag moves from one release to another.
          flavor: latest=false
          tags: type=semver,pattern={{version}}
      - id: build
        uses: docker/build-push-action@263435318d21b8e681c14492fe198d362a7d2c83 # v6.18.0
        with:
          context: .
          platforms: linux/amd64,linux/arm64
          push: true
          tags: ${{ steps.meta.outputs.tags }}
          labels: ${{ steps.meta.outputs.labels }}
          build-args: |
            VERSION=${{ steps.meta.outputs.version }}
            REVISION=${{ github.sha }}
          sbom: true
          provenance: mode=max
      - uses: actions/attest-build-provenance@e8998f949152b193b063cb0ec769d69d929409be # v2.4.0
        with:
          subject-name: ${{ env.REGISTRY }}/${{ github.repository }}
          subject-digest: ${{ steps.build.outputs.digest }}
          push-to-registry: true

  chart:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: docker/login-action@184bdaa0721073962dff0199f1fb9940f07167d1 # v3.5.0
        with:
          registry: ${{ env.REGISTRY }}
          username: ${{ github.actor }}
          password: ${{ secrets.GITHUB_TOKEN }}
      - name: Point the chart at the image that was pushed
        run: |
          sed -i "s|^  repository: raftdb$|  repository: $REGISTRY/${GITHUB_REPOSITORY,,}|" helm/values.yaml
          grep -qxF "  repository: $REGISTRY/${GITHUB_REPOSITORY,,}" helm/values.yaml
      - name: Package the chart with the version of the release
        run: helm package helm --version "${GITHUB_REF_NAME#v}" --app-version "${GITHUB_REF_NAME#v}" --destination packaged
      - uses: actions/attest-build-provenance@e8998f949152b193b063cb0ec769d69d929409be # v2.4.0
        with:
          subject-path: packaged/*.tgz
      - name: Push the chart
        run: helm push packaged/*.tgz "oci://$REGISTRY/${GITHUB_REPOSITORY,,}/charts"
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: chart
          path: packaged/*.tgz

  archive:
    needs: verify
    strategy:
      matrix:
        include:
          - { arch: x64, machine: ubuntu-24.04 }
          - { arch: arm64, machine: ubuntu-24.04-arm }
    runs-on: ${{ matrix.machine }}
    # Debian 12, the oldest that is supported, so that the archive is tried there.
    container: node:26.13.0-bookworm
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: npm ci
      - run: npm run build:packages
      - name: Try an archive on this platform
        run: npm run test:only -- test/system/package/archive.spec.ts
      - name: Make the archive and its checksum
        run: |
          node scripts/make-archive.mjs --to packed
          cd packed
          for archive in *.tar.gz; do sha256sum "$archive" > "$archive.sha256"; done
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: archive-${{ matrix.arch }}
          path: packed/*

  # Last but for the release itself: a version on npm can never be replaced.
  #
  # This job has no npm token: each package names this file as a trusted publisher, which `npm trust list PACKAGE`
  # shows. npm allows that only for a package that exists, so the first release takes these steps:
  #
  # 1. Make the repository public, which npm requires for provenance. You need npm 11.15 or later, and an npm account
  #    with two-factor authentication.
  # 2. Push the tag. This job fails, because npm does not trust it yet.
  # 3. Publish the packages that this run has built, and trust the workflow. Only this version lacks npm's provenance.
  #
  #      gh run download "$RUN_ID" --name package --dir build/release
  #      npm login
  #      for package in raftdb raftdb-client raftctl; do
  #        npm publish "./build/release/$package-$VERSION.tgz" --access public
  #        npm trust github "$package" --repo "$OWNER/$REPOSITORY" --file release.yml --allow-publish
  #      done
  #
  # 4. Run `gh run rerun "$RUN_ID" --failed`. It skips the published packages and creates the GitHub release.
  # 5. In GitHub's package settings, make the image and the chart public. In each npm package's settings, disallow
  #    tokens.
  packages:
    needs: [image, chart, archive]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: '26'
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: package
      # Trusted publishing needs npm 11.5.1, which Node.js 26 has.
      - name: Publish the packages, but for those that an earlier attempt has published
        run: |
          version="${GITHUB_REF_NAME#v}"
          for package in raftdb raftdb-client raftctl; do
            if [ -z "$(npm view "$package@$version" version)" ]; then
              npm publish "./$package-$version.tgz" --access public --provenance
            fi
          done

  publish:
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: package
          path: released
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          pattern: archive-*
          merge-multiple: true
          path: released
      - uses: actions/attest-build-provenance@e8998f949152b193b063cb0ec769d69d929409be # v2.4.0
        with:
          subject-path: released/*.tar.gz
      - name: Publish the release with the archives, the packages, and the lists of what is installed with the program and bundled in it
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes released/*
        env:
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}

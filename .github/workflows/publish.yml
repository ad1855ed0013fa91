# Uploads a release's files to the registries when the owner publishes its draft. Each registry has a job of its own, so
# that a failed one can be repeated alone. docs/internals/releasing.md lists the secrets.
name: Publish

on:
  release:
    types: [published]

permissions:
  contents: read

env:
  GH_REPO: ${{ github.repository }}

jobs:
  # Only this job may request the OIDC identity that npm trusts. NPM_TOKEN serves until a trusted publisher has worked.
  npm:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: release
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - run: npm install --global npm@12.2.3
      - run: npm ci --ignore-scripts
      - run: gh release download "$GITHUB_REF_NAME" --dir release --pattern '*.tgz' --pattern SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
      - run: node config/release/publish/main.js npm --release release --to https://registry.npmjs.org/ >>"$GITHUB_STEP_SUMMARY"
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}

  publish:
    name: ${{ matrix.registry }}
    # Only staging can be undone, so it goes first.
    needs: npm
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    environment: release
    permissions:
      contents: write
      packages: write
    strategy:
      fail-fast: false
      matrix:
        registry: [pypi, maven, go, image]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
      - run: npm ci
      - run: gh release download "$GITHUB_REF_NAME" --dir release
        env:
          GH_TOKEN: ${{ github.token }}

      - if: matrix.registry == 'pypi'
        run: pipx install twine==7.0.0
      - if: matrix.registry == 'pypi'
        run: node config/release/publish/main.js pypi --release release --to https://upload.pypi.org/legacy/
        env:
          TWINE_USERNAME: __token__
          TWINE_PASSWORD: ${{ secrets.PYPI_TOKEN }}

      - if: matrix.registry == 'maven'
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
      # The second request passes the staged files to Central, which validates and then publishes them.
      - if: matrix.registry == 'maven'
        run: |
          node config/release/publish/main.js maven --release release --to "$STAGING/service/local/staging/deploy/maven2/" \
            --group "$GROUP" --project-url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          token=$(printf '%s:%s' "$MAVEN_USERNAME" "$MAVEN_PASSWORD" | base64 --wrap=0)
          curl --fail-with-body --request POST --header "Authorization: Bearer $token" \
            "$STAGING/manual/upload/defaultRepository/$GROUP?publishing_type=automatic"
        env:
          STAGING: https://ossrh-staging-api.central.sonatype.com
          GROUP: odradek
          MAVEN_USERNAME: ${{ secrets.MAVEN_USERNAME }}
          MAVEN_PASSWORD: ${{ secrets.MAVEN_PASSWORD }}
          MAVEN_GPG_KEY: ${{ secrets.MAVEN_GPG_KEY }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.MAVEN_GPG_PASSPHRASE }}

      - if: matrix.registry == 'go'
        run: |
          gh auth setup-git
          node config/release/publish/main.js go --release release --to "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --repository "github.com/$GITHUB_REPOSITORY"
        env:
          GH_TOKEN: ${{ github.token }}

      - if: matrix.registry == 'image'
        uses: docker/setup-qemu-action@v4
      - if: matrix.registry == 'image'
        id: buildx
        uses: docker/setup-buildx-action@v4
      - if: matrix.registry == 'image'
        name: Push the image, and the Helm chart that uses it
        run: |
          version=${GITHUB_REF_NAME#v}
          # Odradek recognizes its own image by this name, whatever the repository is called.
          image=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/odradek
          tags=(--tag "$image:$version")
          if [[ $version != *-* ]]; then tags+=(--tag "$image:latest"); fi
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          npm run image -- --package "release/odradek-$version.tgz" --platform linux/amd64,linux/arm64 --push "${tags[@]}" \
            --label "org.opencontainers.image.revision=$GITHUB_SHA" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          chart=config/deploy/helm/odradek
          cp LICENSE NOTICE "$chart"
          IMAGE=$image:$version yq --inplace '.image = strenv(IMAGE)' "$chart/values.yaml"
          helm package "$chart" --destination "$RUNNER_TEMP"
          helm push "$RUNNER_TEMP/odradek-$version.tgz" "oci://${image%/*}/charts"
        env:
          BUILDX_BUILDER: ${{ steps.buildx.outputs.name }}
          GH_TOKEN: ${{ github.token }}

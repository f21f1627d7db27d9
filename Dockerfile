# Node.js with raftd and raftctl on the PATH. Nothing in the last stage runs a shell.

# The program is the same on every platform: it is compiled on that of the builder.
FROM --platform=$BUILDPLATFORM node:26.13.0-trixie-slim@sha256:e4db4c914bf8ad241bd24804fc25d272d89bad97e68cdc8a1414862790a02c39 AS program
WORKDIR /build
COPY package.json package-lock.json ./
COPY packages/cli/package.json ./packages/cli/
COPY packages/client/package.json ./packages/client/
COPY packages/console/package.json ./packages/console/
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY .swcrc LICENSE nest-cli.json tsconfig.json tsconfig.build.json ./
COPY scripts/build-console.mjs scripts/bundle.mjs scripts/bundled-packages.mjs scripts/bundling.mjs scripts/compile.mjs scripts/declare-types.mjs ./scripts/
COPY packages/cli/build.mjs ./packages/cli/
COPY packages/cli/src ./packages/cli/src
COPY packages/client/src ./packages/client/src
COPY packages/console ./packages/console
COPY src ./src
RUN npm run build \
 && node packages/cli/build.mjs \
 && chmod +x dist/main.js packages/cli/dist/raftctl.js \
 && mkdir /links \
 && ln -s /opt/raftdb/dist/main.js /links/raftd \
 && ln -s /opt/raftdb/raftctl/dist/raftctl.js /links/raftctl

# On the target platform, whose prebuilt addon of SQLite goes into the image.
FROM node:26.13.0-trixie-slim@sha256:e4db4c914bf8ad241bd24804fc25d272d89bad97e68cdc8a1414862790a02c39 AS dependencies
WORKDIR /build
COPY package.json package-lock.json ./
RUN npm ci --omit=dev --ignore-scripts --no-audit --no-fund
COPY scripts/bundling.mjs scripts/copy-unbundled.mjs ./scripts/
# All other packages are bundled in dist/.
RUN node scripts/copy-unbundled.mjs /runtime \
 && node -e "new (require('/runtime/node_modules/better-sqlite3'))(':memory:')" \
 && install -d -o 65532 -g 65532 -m 0700 /data

FROM node:26.13.0-trixie-slim@sha256:e4db4c914bf8ad241bd24804fc25d272d89bad97e68cdc8a1414862790a02c39
ARG VERSION=0.0.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="raftdb" \
      org.opencontainers.image.description="A distributed key-value store on the Raft consensus protocol" \
      org.opencontainers.image.licenses="MIT" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION"
# Fewer malloc arenas keep freed memory from piling up per thread.
ENV NODE_ENV=production \
    MALLOC_ARENA_MAX=2 \
    RAFTDB_DATA_DIR=/var/lib/raftdb
WORKDIR /opt/raftdb
COPY --from=dependencies /runtime/node_modules ./node_modules
COPY --from=program /build/dist ./dist
COPY --from=program /build/packages/cli/dist ./raftctl/dist
COPY --from=program /build/packages/cli/package.json ./raftctl/package.json
COPY --from=program /links /usr/local/bin
COPY package.json LICENSE ./
# A new volume that is mounted here takes over this owner.
COPY --from=dependencies --chown=65532:65532 /data /var/lib/raftdb
# No entry of /etc/passwd belongs to it.
USER 65532:65532
EXPOSE 8089 8091
VOLUME ["/var/lib/raftdb"]
STOPSIGNAL SIGTERM
# No HEALTHCHECK: the address is an argument of the node, so whoever starts it asks /livez and /readyz there.
# src/raftd/process/heap-flags.ts defines and explains these options.
ENTRYPOINT ["node", "--v8-pool-size=1", "--no-memory-reducer", "dist/main.js"]

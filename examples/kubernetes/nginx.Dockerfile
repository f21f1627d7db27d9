# raftctl and nginx, for both containers of nginx.yaml. The nginx that checks a configuration is then the one that serves it.
#   docker build --build-arg RAFTDB_IMAGE="$REPOSITORY:$TAG" --tag "$WEB_IMAGE" - < nginx.Dockerfile
ARG RAFTDB_IMAGE
FROM $RAFTDB_IMAGE
USER root
RUN apt-get update \
 && apt-get install -y --no-install-recommends nginx \
 && rm -rf /var/lib/apt/lists/*
USER 65532:65532

# Three nodes on this machine: docker compose up --build. The first one bootstraps the cluster, the others join it.
#
# From this machine they are at 127.0.0.1:8091, :8092 and :8093. Among themselves they go by the names of the services, which
# this machine does not know: leave ?redirect=true out here.

x-node: &node
  image: raftdb:local
  restart: unless-stopped
  # Longer than the node's own shutdown-timeout-ms.
  stop_grace_period: 15s
  read_only: true
  tmpfs:
    - /tmp
  cap_drop:
    - ALL
  security_opt:
    - no-new-privileges:true
  # The host name of a node is the name at which it listens.
  healthcheck:
    test:
      - CMD
      - node
      - -e
      - >-
        fetch('http://' + os.hostname() + ':8091/readyz').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))
    interval: 10s
    timeout: 5s
    retries: 3
    start_period: 30s

services:
  raft-cluster-host-01:
    <<: *node
    # Only this service builds the image: parallel builds of one tag collide.
    build: .
    hostname: raft-cluster-host-01
    command: [-id, node01, -haddr, raft-cluster-host-01:8091, -raddr, raft-cluster-host-01:8089]
    ports:
      - 127.0.0.1:8091:8091
    volumes:
      - node01:/var/lib/raftdb

  raft-cluster-host-02:
    <<: *node
    pull_policy: never
    hostname: raft-cluster-host-02
    command:
      [
        -id,
        node02,
        -haddr,
        raft-cluster-host-02:8091,
        -raddr,
        raft-cluster-host-02:8089,
        -join,
        raft-cluster-host-01:8091,
      ]
    ports:
      - 127.0.0.1:8092:8091
    volumes:
      - node02:/var/lib/raftdb

  raft-cluster-host-03:
    <<: *node
    pull_policy: never
    hostname: raft-cluster-host-03
    command:
      [
        -id,
        node03,
        -haddr,
        raft-cluster-host-03:8091,
        -raddr,
        raft-cluster-host-03:8089,
        -join,
        raft-cluster-host-01:8091,
      ]
    ports:
      - 127.0.0.1:8093:8091
    volumes:
      - node03:/var/lib/raftdb

volumes:
  node01:
  node02:
  node03:

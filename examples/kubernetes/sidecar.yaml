# A program in any language reaches the release `raftdb` through `raftctl proxy` at http://127.0.0.1:8090. The release needs
# `secure: true` in the same namespace, and an `access` entry that lets the service account `shop` write `shop/`. Unless the chart
# generates the certificate, put its CA into the ConfigMap `raftdb-ca`.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop
---
apiVersion: v1
kind: Pod
metadata:
  name: checkout
spec:
  serviceAccountName: shop
  automountServiceAccountToken: false
  securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
  initContainers:
    # With this restart policy it is a sidecar: the program starts once the proxy listens, and stops before it.
    - name: raftdb
      restartPolicy: Always
      image: IMAGE
      # Every container of this pod can use the token through that address.
      command: [raftctl, proxy, --listen, '127.0.0.1:8090']
      # The proxy listens only on the loopback interface, which an httpGet probe cannot reach.
      startupProbe:
        exec: { command: [raftctl, proxy, --check] }
        periodSeconds: 1
        timeoutSeconds: 10
        failureThreshold: 60
      resources: { requests: { cpu: 50m, memory: 128Mi } }
      securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
      env:
        - { name: RAFTDB_ENDPOINTS, value: 'https://raftdb:8091' }
        - { name: RAFTDB_TOKEN_FILE, value: /var/run/raftdb/token }
        - { name: RAFTDB_CACERT, value: /var/run/raftdb/ca.crt }
      volumeMounts: [{ name: raftdb, mountPath: /var/run/raftdb }]
  containers:
    # Replace this with your program. It writes one key over plain HTTP, and then waits until it is stopped.
    - name: app
      image: IMAGE
      command: [node, --input-type=module, --eval]
      args:
        - |
          const response = await fetch('http://127.0.0.1:8090/key/shop/checkout', { method: 'PUT', body: '"open"' });
          console.log(response.status, await response.text());
          process.on('SIGTERM', () => process.exit());
          setInterval(() => {}, 60_000);
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
  volumes:
    - name: raftdb
      projected:
        sources:
          # Kubernetes replaces the token before it expires, and the proxy reads it again.
          - serviceAccountToken: { audience: raftdb.NAMESPACE, path: token }
          - configMap: { name: raftdb-ca }

# An application for the secure release `raftdb` in the same namespace. In place of a program it offers raftctl.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop
---
apiVersion: v1
kind: Pod
metadata:
  name: shop
spec:
  serviceAccountName: shop
  terminationGracePeriodSeconds: 0
  securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
  containers:
    - name: app
      image: IMAGE
      command: [sh, -c, 'raftctl put shop/greeting hello && sleep infinity']
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      env:
        - { name: RAFTDB_ENDPOINTS, value: 'https://raftdb:8091' }
        - { name: RAFTDB_TOKEN_FILE, value: /var/run/raftdb/token }
        - { name: NODE_EXTRA_CA_CERTS, value: /var/run/raftdb/ca.crt }
      volumeMounts: [{ name: raftdb, mountPath: /var/run/raftdb }]
  volumes:
    - name: raftdb
      projected:
        sources:
          - serviceAccountToken: { audience: raftdb.NAMESPACE, path: token, expirationSeconds: 600 }
          - configMap: { name: raftdb-ca }

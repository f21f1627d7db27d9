# nginx serves the configuration in the key `web/site.conf`, and reloads it after each change. It needs the release `raftdb` with
# `secure=true` in the same namespace, and an `access` entry that lets the service account `web` read `web/`.
# Replace RAFTDB_IMAGE, NGINX_IMAGE and NAMESPACE, and store a `server { listen 8080; ... }` block in the key.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: web
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  nginx.conf: |
    daemon off;
    pid /run/web/nginx.pid;
    error_log stderr notice;
    events {}
    http {
      access_log off;
      client_body_temp_path /run/web/body;
      proxy_temp_path /run/web/proxy;
      fastcgi_temp_path /run/web/fastcgi;
      uwsgi_temp_path /run/web/uwsgi;
      scgi_temp_path /run/web/scgi;
      include /run/web/site.conf;
    }
---
apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  serviceAccountName: web
  # The sidecar can signal nginx because they share their processes and their user.
  shareProcessNamespace: true
  securityContext: { runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, seccompProfile: { type: RuntimeDefault } }
  initContainers:
    # With this restart policy it is a sidecar: it keeps running, and nginx starts once its probe has found the file.
    - name: sync
      restartPolicy: Always
      image: RAFTDB_IMAGE
      command: [raftctl, config, sync, web/site.conf, --out, /run/web/site.conf, --]
      # It fails until nginx has written its pid, and raftctl retries it.
      args: [sh, -c, 'kill -HUP "$(cat /run/web/nginx.pid)"']
      startupProbe: { exec: { command: [test, -f, /run/web/site.conf] }, periodSeconds: 1, failureThreshold: 300 }
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      env:
        - { name: RAFTDB_ENDPOINTS, value: 'https://raftdb:8091' }
        - { name: RAFTDB_TOKEN_FILE, value: /var/run/raftdb/token }
        - { name: RAFTDB_CACERT, value: /var/run/raftdb/ca.crt }
      volumeMounts: [{ name: run, mountPath: /run/web }, { name: raftdb, mountPath: /var/run/raftdb }]
  containers:
    - name: nginx
      image: NGINX_IMAGE
      command: [nginx, -e, stderr, -c, /etc/web/nginx.conf]
      ports: [{ containerPort: 8080 }]
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts: [{ name: run, mountPath: /run/web }, { name: config, mountPath: /etc/web }]
  volumes:
    - { name: run, emptyDir: {} }
    - { name: config, configMap: { name: web } }
    - name: raftdb
      projected:
        sources:
          - serviceAccountToken: { audience: raftdb.NAMESPACE, path: token }
          - configMap: { name: raftdb-ca }

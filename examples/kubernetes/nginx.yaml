# nginx serves the configuration in the key `web/site.conf`, and reloads it after each change that passes `nginx -t`. It needs the
# secure release `raftdb` in the same namespace, and an `access` entry that lets the service account `web` read `web/`.
# Build nginx.Dockerfile, replace WEB_IMAGE and NAMESPACE, and store a `server { listen 8080; ... }` block in the key.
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
  # nginx tests only whole configurations, so this tests a copy of nginx.conf that includes the new file.
  check.sh: |
    set -e
    sed "s|/run/web/site.conf|$1|" /etc/web/nginx.conf > /run/web/check.conf
    nginx -e stderr -q -t -c /run/web/check.conf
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
      image: WEB_IMAGE
      command: [raftctl, config, sync, web/site.conf, --out, /run/web/site.conf, --check, sh /etc/web/check.sh, --]
      # It fails until nginx has written its pid, and raftctl retries it.
      args: [sh, -c, 'test -s /run/web/nginx.pid && kill -HUP "$(cat /run/web/nginx.pid)"']
      startupProbe: { exec: { command: [test, -f, /run/web/site.conf] }, periodSeconds: 1, failureThreshold: 300 }
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      env:
        - { name: RAFTDB_ENDPOINTS, value: 'https://raftdb:8091' }
        - { name: RAFTDB_TOKEN_FILE, value: /var/run/raftdb/token }
        - { name: RAFTDB_CACERT, value: /var/run/raftdb/ca.crt }
      # The check needs every file that the configuration names, so mount certificates in both containers.
      volumeMounts:
        - { name: run, mountPath: /run/web }
        - { name: config, mountPath: /etc/web }
        - { name: raftdb, mountPath: /var/run/raftdb }
  containers:
    - name: nginx
      image: WEB_IMAGE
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

# Ways in which public charts combine volumes, mounts and security contexts.
kind: Pod
metadata: {name: database}
spec:
  securityContext: {fsGroup: 1001, fsGroupChangePolicy: OnRootMismatch, supplementalGroups: [5]}
  initContainers:
    - {securityContext: {runAsUser: 0}, volumeMounts: [{name: data, mountPath: /data}]}
  containers:
    - securityContext: {runAsUser: 1001, runAsGroup: 0, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      volumeMounts:
        - {name: data, mountPath: /var/lib/db, subPath: db/main}
        - {name: scratch, mountPath: /tmp, subPath: tmp-dir}
        - {name: scratch, mountPath: /logs, subPathExpr: $(POD)}
        - {name: shm, mountPath: /dev/shm}
        - {name: password, mountPath: /secrets/}
  volumes:
    - {name: data, persistentVolumeClaim: {}}
    - {name: scratch, emptyDir: {}}
    - {name: shm, emptyDir: {medium: Memory}}
    - {name: password, secret: {secretName: a, defaultMode: 0400, items: [{key: a, path: deep/a}]}}
---
kind: Pod
metadata: {name: controller}
spec:
  securityContext: {runAsUser: 65532, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL], add: [NET_BIND_SERVICE]}}
      volumeMounts:
        - {name: identity, mountPath: /identity}
        - {name: absent, mountPath: /tls}
        - {name: memory, mountPath: /cache}
        - {name: data, mountPath: relative}
  volumes:
    - name: identity
      projected:
        defaultMode: 0444
        sources:
          - serviceAccountToken: {path: a/b/token, audience: vault}
          - configMap: {name: a}
          - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
    - {name: absent, secret: {secretName: a, optional: true}}
    - {name: memory, emptyDir: {medium: Memory, sizeLimit: 1Mi}}
    - {name: data, persistentVolumeClaim: {readOnly: true}}
---
kind: Pod
metadata: {name: dashboard}
spec:
  securityContext: {runAsUser: 472, runAsGroup: 472, fsGroup: 472}
  containers:
    - volumeMounts:
        - {name: scratch, mountPath: /etc/app}
        - {name: config, mountPath: /etc/app/app.ini, subPath: app.ini}
        - {name: absent, mountPath: /etc/app/extra.ini, subPath: extra.ini}
        - {name: scripts, mountPath: /scripts}
        - {name: config, mountPath: /scripts/conf.d}
        - {name: data, mountPath: /data, readOnly: true}
  volumes:
    - {name: scratch}
    - {name: config, configMap: {name: a}}
    - {name: absent, configMap: {name: a, optional: true}}
    - {name: scripts, configMap: {name: a, defaultMode: 0555}}
    - {name: data, persistentVolumeClaim: {}}
---
kind: Pod
metadata: {name: node-agent}
spec:
  containers:
    - securityContext: {runAsUser: 0, privileged: true}
      volumeMounts: [{name: state, mountPath: /state, mountPropagation: Bidirectional}, {name: lock, mountPath: /run/lock.file}]
    - volumeMounts: [{name: root, mountPath: /host, readOnly: true, mountPropagation: HostToContainer}, {name: missing, mountPath: /missing}]
  volumes:
    - {name: state, hostPath: {type: DirectoryOrCreate}}
    - {name: lock, hostPath: {type: FileOrCreate}}
    - {name: root, hostPath: {type: Directory}}
    - {name: missing, hostPath: {type: ""}}

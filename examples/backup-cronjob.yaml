# Hourly, encrypted backups of a kubeadm cluster's etcd to a control plane node. See docs/guides/backup.md.
# Before Kubernetes 1.21, change the next line to batch/v1beta1.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcd-backup
  namespace: kube-system
spec:
  schedule: '17 * * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 1800
      backoffLimit: 2
      template:
        spec:
          restartPolicy: Never
          hostNetwork: true
          automountServiceAccountToken: false
          nodeSelector:
            # Name one control plane node, so that all backups are in one directory.
            kubernetes.io/hostname: control-plane-1
          tolerations:
            - { key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule }
            # kubeadm sets this taint up to 1.24.
            - { key: node-role.kubernetes.io/master, operator: Exists, effect: NoSchedule }
          containers:
            - name: backup
              # Built from the Dockerfile and loaded on that node. With a registry, change both lines.
              image: etcdctl:latest
              imagePullPolicy: Never
              args:
                - snapshot
                - save
                - --dir=/backups
                - --encrypt
                - --identity=/keys/backup.key
                - --keep-within=2d
                - --keep-daily=7
                - --keep-monthly=12
                - --min-free=2x
              env:
                - { name: ETCDCTL_ENDPOINTS, value: 'https://127.0.0.1:2379' }
                - { name: ETCDCTL_CACERT, value: /pki/ca.crt }
                - { name: ETCDCTL_CERT, value: /pki/client.crt }
                - { name: ETCDCTL_KEY, value: /pki/client.key }
              securityContext:
                # Only root can read kubeadm's keys.
                runAsUser: 0
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: backup-key, mountPath: /keys/backup.key, readOnly: true }
                - { name: tmp, mountPath: /tmp }
                - { name: ca, mountPath: /pki/ca.crt, readOnly: true }
                - { name: cert, mountPath: /pki/client.crt, readOnly: true }
                - { name: key, mountPath: /pki/client.key, readOnly: true }
          volumes:
            - { name: backups, hostPath: { path: /var/backups/etcd, type: DirectoryOrCreate } }
            # Keep a copy of the key outside the cluster. A Secret is lost with the etcd that it should bring back.
            # For a Secret, write `secret: { secretName: etcd-backup }` here, and add `subPath: backup.key` to the mount.
            - { name: backup-key, hostPath: { path: /etc/etcd/backup.key, type: File } }
            # A run unpacks two backups here to compare them.
            - { name: tmp, emptyDir: {} }
            # Single files, because their directory also has the key of the certificate authority.
            - { name: ca, hostPath: { path: /etc/kubernetes/pki/etcd/ca.crt, type: File } }
            - { name: cert, hostPath: { path: /etc/kubernetes/pki/etcd/healthcheck-client.crt, type: File } }
            - { name: key, hostPath: { path: /etc/kubernetes/pki/etcd/healthcheck-client.key, type: File } }

# One chat in three pods, each with a node and a bridge. Change the lines marked "yours"; docs/CONTAINERS.md has the steps.
#
#   kubectl create secret generic chat --from-literal=secret="$(openssl rand -hex 32)"
#   kubectl apply --filename kubernetes.yaml
#   kubectl exec chat-0 --container node -- chat invitation create --owner

# The nodes find each other by this name.
apiVersion: v1
kind: Service
metadata:
  name: chat-nodes
spec:
  clusterIP: None
  # A new pod becomes ready only after it has found another pod.
  publishNotReadyAddresses: true
  selector: { app: chat }
  ports:
    - { name: peers, port: 9999 }
---
apiVersion: v1
kind: Service
metadata:
  name: chat
spec:
  selector: { app: chat }
  ports:
    - { name: http, port: 80, targetPort: 8080 }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: chat
spec:
  ingressClassName: traefik # yours
  tls:
    - { hosts: [chat.example.org], secretName: chat-tls } # yours
  rules:
    - host: chat.example.org # yours
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: chat, port: { name: http } } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: chat
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: chat }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: chat
spec:
  replicas: 3
  serviceName: chat-nodes
  # Otherwise the second pod would wait for the first, which waits for a second.
  podManagementPolicy: Parallel
  # The other nodes look the name up every ten seconds.
  minReadySeconds: 15
  selector:
    matchLabels: { app: chat }
  template:
    metadata:
      labels: { app: chat }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: chat }
      containers:
        - name: node
          image: &image registry.example.org/chat:latest # yours
          args: [node, --listen, "0.0.0.0:9001", --peer, "0.0.0.0:9999", --join, "chat-nodes:9999"]
          env:
            - { name: CHAT_NODE_TEAM, value: Acme } # yours
            - { name: CHAT_NODE_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: CHAT_NODE_DATA, value: /data/node }
            - { name: CHAT_NODE_BACKUP_DIR, value: /data/backups }
            # Set this after the first start. Pods with empty volumes then wait for a pod with data, or for a restore.
            #- { name: CHAT_NODE_EXPECT_DATA, value: "true" }
            - &secret { name: CHAT_SECRET_KEY, valueFrom: { secretKeyRef: { name: chat, key: secret } } }
          # An upgrade may have to migrate a large database first.
          startupProbe: { tcpSocket: { port: 9001 }, periodSeconds: 2, failureThreshold: 1800 }
          # A restart would fix neither a lost peer nor a full disk, so liveness depends on neither.
          livenessProbe: { tcpSocket: { port: 9001 } }
          resources:
            requests: { cpu: 100m, memory: 256Mi }
          securityContext: &restricted
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts: &mounts
            - { name: data, mountPath: /data }
        - name: web
          image: *image
          args: [web, --listen, "0.0.0.0:8080", --node, "127.0.0.1:9001"]
          env:
            - { name: CHAT_WEB_PUBLIC_URL, value: "https://chat.example.org/" } # yours
            - { name: CHAT_WEB_TRUSTED_PROXY, value: 10.244.0.0/16 } # yours: the addresses of the ingress controller
            - *secret
          livenessProbe: { tcpSocket: { port: 8080 } }
          # All volumes fill at the same time, and people should still be able to read then.
          readinessProbe: { httpGet: { port: 8080, path: "/ready?for=reading" }, periodSeconds: 2, timeoutSeconds: 2 }
          # The ingress controller needs a moment to stop sending requests here.
          lifecycle:
            preStop: { sleep: { seconds: 5 } }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
          securityContext: *restricted
          volumeMounts: *mounts
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }

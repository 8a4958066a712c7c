# evictrank without Helm. Written by `npx vitest run test/deploy -u` from deploy/helm/evictrank.
# Set the image, and prometheus.url to the address of your Prometheus, then run "kubectl apply --filename deploy/kubernetes.yaml".
# Alert rules: alerts/prometheusrule.yaml. Dashboards: see docs/reference/dashboards.md.
apiVersion: v1
kind: Namespace
metadata:
  name: evictrank
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: evictrank
  namespace: evictrank
  labels:
    app.kubernetes.io/name: evictrank
    app.kubernetes.io/instance: evictrank
    app.kubernetes.io/version: 0.20.0
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: evictrank
  namespace: evictrank
  labels:
    app.kubernetes.io/name: evictrank
    app.kubernetes.io/instance: evictrank
    app.kubernetes.io/version: 0.20.0
data:
  evictrank.yaml: |
    prometheus.url: "http://prometheus.monitoring:9090"
    web.listen-address: ":9896"
    kubernetes.priority-classes: true
    kubernetes.kubelet-thresholds: false
    web.external-url:
      - http://evictrank
      - http://evictrank.evictrank.svc
      - http://evictrank.evictrank.svc.cluster.local
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: evictrank-evictrank
  labels:
    app.kubernetes.io/name: evictrank
    app.kubernetes.io/instance: evictrank
    app.kubernetes.io/version: 0.20.0
rules:
  - apiGroups:
      - scheduling.k8s.io
    resources:
      - priorityclasses
    verbs:
      - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: evictrank-evictrank
  labels:
    app.kubernetes.io/name: evictrank
    app.kubernetes.io/instance: evictrank
    app.kubernetes.io/version: 0.20.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: evictrank-evictrank
subjects:
  - kind: ServiceAccount
    name: evictrank
    namespace: evictrank
---
apiVersion: v1
kind: Service
metadata:
  name: evictrank
  namespace: evictrank
  labels:
    app.kubernetes.io/name: evictrank
    app.kubernetes.io/instance: evictrank
    app.kubernetes.io/version: 0.20.0
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: evictrank
    app.kubernetes.io/instance: evictrank
  ports:
    - name: http
      port: 9896
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: evictrank
  namespace: evictrank
  labels:
    app.kubernetes.io/name: evictrank
    app.kubernetes.io/instance: evictrank
    app.kubernetes.io/version: 0.20.0
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 25%
  selector:
    matchLabels:
      app.kubernetes.io/name: evictrank
      app.kubernetes.io/instance: evictrank
  template:
    metadata:
      labels:
        app.kubernetes.io/name: evictrank
        app.kubernetes.io/instance: evictrank
        app.kubernetes.io/version: 0.20.0
    spec:
      serviceAccountName: evictrank
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: evictrank
          image: ghcr.io/OWNER/evictrank:0.20.0
          imagePullPolicy: IfNotPresent
          args:
            - serve
            - --config.file=/etc/evictrank/evictrank.yaml
          ports:
            - name: http
              containerPort: 9896
          livenessProbe:
            httpGet:
              path: /-/healthy
              port: http
            periodSeconds: 20
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /-/ready
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: settings
              mountPath: /etc/evictrank
              readOnly: true
      volumes:
        - name: settings
          configMap:
            name: evictrank
      nodeSelector:
        kubernetes.io/os: linux

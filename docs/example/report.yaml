apiVersion: apps/v1
kind: Deployment
metadata:
  name: report
  namespace: prod
spec:
  selector:
    matchLabels: { app: report }
  template:
    metadata:
      labels: { app: report }
    spec:
      containers:
        - name: app
          image: registry.example.com/report:1.0
          resources:
            requests: { memory: 128Mi }
            limits: { memory: 1Gi }

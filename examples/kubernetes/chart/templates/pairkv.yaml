{{- $nodes := list }}
{{- range until (int .Values.replicas) }}
{{- $nodes = append $nodes (printf "pairkv-%d=http://pairkv-%d.pairkv:8080" . .) }}
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: pairkv
  namespace: {{ .Release.Namespace }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: pairkv }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pairkv
  namespace: {{ .Release.Namespace }}
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: pairkv } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pairkv
  namespace: {{ .Release.Namespace }}
spec:
  serviceName: pairkv
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: pairkv } }
  template:
    metadata: { labels: { app: pairkv } }
    spec:
      containers:
        - name: pairkv
          image: {{ .Values.image }}
          env:
            - { name: NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: NODES, value: {{ join "," $nodes | quote }} }
            - { name: ACK, value: {{ .Values.ack }} }
          ports: [{ name: http, containerPort: 8080 }]
          readinessProbe: { httpGet: { path: /status, port: http }, periodSeconds: 1, timeoutSeconds: 3 }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 100Mi } }

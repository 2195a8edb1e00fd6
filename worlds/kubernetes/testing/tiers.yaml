# Stateless replicas that report their pod's name, and whether they reach a server through its Service.
apiVersion: v1
kind: ConfigMap
metadata: { name: tiers }
data:
  server.cjs: |
    const { HOSTNAME: pod, PORT, STORE } = process.env;
    const reachesStore = () => fetch(STORE, { signal: AbortSignal.timeout(1000) }).then(() => true, () => false);
    require('node:http').createServer(async (_, response) => {
      response.setHeader('connection', 'close');
      response.end(JSON.stringify({ pod, reachesStore: STORE && (await reachesStore()) }));
    }).listen(PORT);
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80, targetPort: http }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers:
        - name: web
          image: pairkv:example
          imagePullPolicy: Never
          command: [node, /tiers/server.cjs]
          env: [{ name: PORT, value: '7000' }, { name: STORE, value: 'http://store:7100' }]
          ports: [{ name: http, containerPort: 7000 }]
          volumeMounts: [{ name: program, mountPath: /tiers }]
      volumes: [{ name: program, configMap: { name: tiers } }]
---
apiVersion: v1
kind: Service
metadata: { name: store }
spec: { selector: { app: store }, ports: [{ port: 7100 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: store }
spec:
  serviceName: store
  selector: { matchLabels: { app: store } }
  template:
    metadata: { labels: { app: store } }
    spec:
      containers:
        - name: store
          image: pairkv:example
          imagePullPolicy: Never
          command: [node, /tiers/server.cjs]
          env: [{ name: PORT, value: '7100' }]
          ports: [{ containerPort: 7100 }]
          volumeMounts: [{ name: program, mountPath: /tiers }]
      volumes: [{ name: program, configMap: { name: tiers } }]

# Nodes that report what happens to them. Each tries to reach the others as soon as it starts.
apiVersion: v1
kind: ConfigMap
metadata: { name: witness }
data:
  server.cjs: |
    const { existsSync } = require('node:fs');
    const name = process.env.HOSTNAME;
    const reaches = (peer) =>
      fetch(`http://${peer}.witness:7000/ping`, { signal: AbortSignal.timeout(2000) }).then(() => true, () => false);
    const reachedAtStart = reaches('witness-0');
    process.on('SIGTERM', () => {
      console.log('received SIGTERM');
      process.exit(0);
    });
    require('node:http').createServer(async ({ url }, response) => {
      if (url === '/exit') process.exit(7);
      if (url === '/ping') return response.end();
      if (url.startsWith('/redirect/')) {
        const location = `http://witness-0.witness:7000${url.replace('redirect', 'name')}`;
        return response.writeHead(307, { location }).end();
      }
      if (url.startsWith('/name')) return response.end(JSON.stringify(name));
      const hasRunHook = existsSync('/data/hook');
      response.end(JSON.stringify({ version: process.env.VERSION, hasRunHook, reachedAtStart: await reachedAtStart }));
    }).listen(7000, () => console.log(`${name} started`));
---
apiVersion: v1
kind: Service
metadata: { name: witness }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: witness } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: witness }
spec: { maxUnavailable: 0, selector: { matchLabels: { app: witness } } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: witness }
spec:
  serviceName: witness
  replicas: 2
  selector: { matchLabels: { app: witness } }
  template:
    metadata: { labels: { app: witness } }
    spec:
      securityContext: { runAsUser: 1000, runAsNonRoot: true }
      initContainers:
        - name: permissions
          image: '{image}'
          imagePullPolicy: Never
          command: [chown, '1000', /data]
          securityContext: { runAsUser: 0, runAsNonRoot: false }
          volumeMounts: [{ name: data, mountPath: /data }]
      containers:
        - name: witness
          image: '{image}'
          imagePullPolicy: Never
          command: [node, /witness/server.cjs]
          env: [{ name: VERSION, value: '{version}' }]
          ports: [{ containerPort: 7000 }]
          readinessProbe: { tcpSocket: { port: 7000 }, periodSeconds: 1 }
          lifecycle: { preStop: { exec: { command: [sh, -c, 'sleep 0.5; touch /data/hook'] } } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: program, mountPath: /witness }]
      volumes: [{ name: program, configMap: { name: witness } }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Mi } } }

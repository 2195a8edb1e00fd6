# Three nodes of a service, each with its own node port, so that dtest can reach any of them:
# kubectl apply -f pairkv.yaml
apiVersion: v1
kind: Service
metadata:
  name: pairkv
spec:
  clusterIP: None
  # A node that is down keeps its name, by which its links are cut.
  publishNotReadyAddresses: true
  selector: { app: pairkv }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pairkv
spec:
  serviceName: pairkv
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: pairkv } }
  template:
    metadata: { labels: { app: pairkv } }
    spec:
      containers:
        - name: node
          image: pairkv:1.4
          # Restarts the node after a crash, except while a kill fault is active.
          command:
            - sh
            - -c
            - |
              export NODE_ID="$HOSTNAME"
              while true; do
                if [ ! -e /data/killed ]; then
                  node server.js & echo $! > /data/pid
                  wait $!
                fi
                sleep 0.1
              done
          env:
            - name: PEERS
              value: pairkv-0=http://pairkv-0.pairkv:8080,pairkv-1=http://pairkv-1.pairkv:8080,pairkv-2=http://pairkv-2.pairkv:8080
            - { name: ACK, value: majority }
          ports: [{ name: http, containerPort: 8080 }]
          volumeMounts: [{ name: data, mountPath: /data }]
        # A sidecar that injects partitions. Any image with iptables works.
        - name: network
          image: nicolaka/netshoot:v0.13
          command: [sleep, infinity]
          securityContext: { capabilities: { add: [NET_ADMIN] } }
      volumes: [{ name: data, emptyDir: {} }]
---
apiVersion: v1
kind: Service
metadata: { name: pairkv-0 }
spec:
  type: NodePort
  selector: { statefulset.kubernetes.io/pod-name: pairkv-0 }
  ports: [{ port: 8080, nodePort: 30080 }]
---
apiVersion: v1
kind: Service
metadata: { name: pairkv-1 }
spec:
  type: NodePort
  selector: { statefulset.kubernetes.io/pod-name: pairkv-1 }
  ports: [{ port: 8080, nodePort: 30081 }]
---
apiVersion: v1
kind: Service
metadata: { name: pairkv-2 }
spec:
  type: NodePort
  selector: { statefulset.kubernetes.io/pod-name: pairkv-2 }
  ports: [{ port: 8080, nodePort: 30082 }]

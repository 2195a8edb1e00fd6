# kubectl apply -f job.yaml: one campaign over sixteen pods, four at a time. Supply an image with Node.js 24 and dtest.
apiVersion: batch/v1
kind: Job
metadata:
  name: dtest-campaign
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 4
  backoffLimit: 16
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: dtest
          image: registry.example/dtest:latest
          # Pods count from 0, shards from 1. Exit code 1 means that failures were found, so the pod must not be retried.
          command: [sh, -c]
          args:
            - >-
              store=/parts/$JOB_COMPLETION_INDEX;
              if [ -e "$store/campaign" ]; then set -- --resume latest;
              else set -- --systems raft --seeds 1..100000 --shard "$((JOB_COMPLETION_INDEX + 1))/16"; fi;
              dtest campaign "$@" --store "$store" --quiet || [ $? -le 2 ]
          resources:
            requests: { cpu: '2', memory: 2Gi }
          volumeMounts:
            - { name: parts, mountPath: /parts }
      volumes:
        - name: parts
          # A ReadWriteMany volume. `dtest merge /parts` combines the shards.
          persistentVolumeClaim: { claimName: dtest-parts }

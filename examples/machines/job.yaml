# One campaign in sixteen shards, four at a time. merge.yaml merges them; see README.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: dtest-parts
spec:
  # On a cluster of several machines, add a storageClassName that supports this mode.
  accessModes: [ReadWriteMany]
  resources: { requests: { storage: 10Gi } }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: dtest-campaign
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 4
  backoffLimit: 16
  # Two pods must not write to the same store, so a replacement waits until its predecessor has ended.
  podReplacementPolicy: Failed
  podFailurePolicy:
    rules:
      # Invalid arguments.
      - { action: FailJob, onExitCodes: { operator: In, values: [254] } }
      - { action: Ignore, onPodConditions: [{ type: DisruptionTarget, status: 'True' }] }
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: dtest
          image: registry.example/dtest:latest
          env:
            - { name: SYSTEMS, value: raft }
            - { name: SEEDS, value: 1..100000 }
            # Must equal `completions`.
            - { name: SHARDS, value: '16' }
            - { name: WORKERS, valueFrom: { resourceFieldRef: { resource: requests.cpu } } }
            - name: JOB_UID
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']" }
          command: [sh, -c]
          args:
            - |
              # A replaced pod resumes its shard, but a new Job never sees an earlier one's results.
              store=/parts/$JOB_UID/shards/$JOB_COMPLETION_INDEX
              if ls "$store"/campaign/*/campaign.json >/dev/null 2>&1; then
                set -- --resume latest
              else
                set -- --systems "$SYSTEMS" --seeds "$SEEDS" --shard "$((JOB_COMPLETION_INDEX + 1))/$SHARDS"
              fi
              # sh does not forward signals. An interrupted shard must fail, so that it is resumed.
              trap 'kill $!; wait; exit 143' TERM
              dtest campaign "$@" --workers "$WORKERS" --store "$store" --quiet &
              # Exit codes 1 and 2 are verdicts, which the merge reports.
              wait $!
              code=$?
              [ $code -le 2 ] || exit $code
          resources:
            requests: { cpu: '2', memory: 2Gi }
          volumeMounts:
            - { name: parts, mountPath: /parts }
      volumes:
        - name: parts
          persistentVolumeClaim: { claimName: dtest-parts }

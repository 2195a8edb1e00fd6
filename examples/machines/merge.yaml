# Merges the shards of job.yaml. This Job succeeds only if the campaign is complete and valid.
apiVersion: batch/v1
kind: Job
metadata:
  name: dtest-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: dtest
          image: registry.example/dtest:latest
          env:
            # The UID of the campaign's Job; see README.md.
            - { name: JOB_UID, value: unset }
          command: [dtest, merge]
          args: ['/parts/$(JOB_UID)/shards', --store, '/parts/$(JOB_UID)/merged']
          volumeMounts:
            - { name: parts, mountPath: /parts }
      volumes:
        - name: parts
          persistentVolumeClaim: { claimName: dtest-parts }

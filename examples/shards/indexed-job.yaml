# A search as four pods. Not run: kube-apiserver 1.34 accepts this Job, but no kubelet has started it.
# It needs the lab image in your registry, and a ReadWriteMany claim named tern-search.
# When the Job has ended, run `tern merge shard-*` in that volume.
apiVersion: batch/v1
kind: Job
metadata:
  name: tern-explore
spec:
  completionMode: Indexed
  completions: 4  # also in --shard below
  parallelism: 4
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      # An evicted shard resumes without using up a retry.
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget}]
      # A retry would not change a verdict or a wrong option. The other shards continue.
      - action: FailIndex
        onExitCodes: {operator: In, values: [1, 2, 64]}
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      containers:
        - name: explore
          image: registry.example.com/tern-lab
          args:
            - sh
            - -c
            - |
              shard=$((JOB_COMPLETION_INDEX + 1))
              exec tern explore --store etcd --seeds 1.. --for 30m --jobs 2 \
                --shard "$shard/4" --out "shard-$shard" --resume
          resources:
            requests: {cpu: 2, memory: 2Gi}
          volumeMounts:
            - {name: search, mountPath: /lab}
      volumes:
        - name: search
          persistentVolumeClaim: {claimName: tern-search}

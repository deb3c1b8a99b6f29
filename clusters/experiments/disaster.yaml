# yaml-language-server: $schema=../experiment.schema.json
#
# Two restores from a backup. The first reuses revisions, so watchers can miss it silently. The second
# follows the loss of the quorum, and bumps the revision as Kubernetes needs.
#     tern run disaster
apiVersion: tern/v1
kind: Experiment
description: Two restores from a backup.
cluster: three
workload:
  kind: watch
  keys: 12
rate: 200
clients: 6
duration: 40s
schedule:
  - {at: 3s, fault: "kill @any", for: 2s}
  - {at: 4s, fault: "backup first.db"}
  - {at: 9s, fault: "isolate @leader", for: 3s}
  - {at: 11s, fault: "restore first.db"}
  - {at: 20s, fault: "backup second.db"}
  - {at: 24s, fault: "kill @majority", for: 4s}
  - {at: 26s, fault: "restore second.db --bump-revision 1000000 --mark-compacted"}
  - {at: 34s, fault: "kill @leader", for: 2s}
expectations:
  linearizable: true
  lostAcks: 0
  watch: true

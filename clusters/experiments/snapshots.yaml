# yaml-language-server: $schema=../experiment.schema.json
#
# Followers and leaders fall so far behind that they can catch up only by snapshot, while other members
# are killed and links are cut. The pause is for etcd, which keeps its log for 30 s after it has sent one.
#     tern run snapshots
apiVersion: tern/v1
kind: Experiment
description: Members that can catch up only by snapshot.
cluster: short-log
workload:
  kind: watch
  keys: 12
rate: 200
clients: 6
duration: 80s
schedule:
  - {at: 2s, fault: "isolate @any --until snapshot"}
  - {at: 11s, fault: "kill @leader", for: 2s}
  - {at: 15s, fault: "isolate @leader --until snapshot"}
  - {at: 17s, fault: "kill @any", for: 1s}
  - {at: 57s, fault: "cut @any @any", for: 3s}
  - {at: 58s, fault: "isolate @any --until snapshot"}
  - {at: 73s, fault: "kill @all", for: 1s}
expectations:
  linearizable: true
  lostAcks: 0
  watch: true

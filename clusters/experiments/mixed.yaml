# yaml-language-server: $schema=../experiment.schema.json
#
# etcd and ternd in one cluster: each leads in turn, is killed and partitioned, and sends the other a
# snapshot. One member goes from ternd to etcd and back.
#     tern run mixed
apiVersion: tern/v1
kind: Experiment
description: etcd and ternd in one cluster.
cluster: mixed
workload:
  kind: register
  keys: 12
rate: 200
clients: 6
duration: 55s
schedule:
  - {at: 2s, fault: "move-leader n1"}
  - {at: 3s, fault: "isolate n2 --until snapshot"}
  - {at: 12s, fault: "kill @leader", for: 2s}
  - {at: 16s, fault: "move-leader n3"}
  - {at: 17s, fault: "isolate n1 --until snapshot"}
  - {at: 28s, fault: "kill @leader", for: 2s}
  - {at: 29s, fault: "upgrade n2 --store etcd"}
  - {at: 36s, fault: "isolate @leader", for: 3s}
  - {at: 37s, fault: "upgrade n2 --store tern"}
  - {at: 46s, fault: "kill @any", for: 2s}
expectations:
  linearizable: true
  lostAcks: 0

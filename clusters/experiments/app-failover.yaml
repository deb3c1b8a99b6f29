# yaml-language-server: $schema=../experiment.schema.json
#
# For a program that elects a leader or holds a lock. Its holder is paused, cut off and killed. Then all
# instances are paused, and the next holder too, so that a standby must have recovered. Last, the store
# loses its leader. With --election, each fault on the program outlasts its lease.
#     tern run app-failover --election /my/leader -- ./my-service
apiVersion: tern/v1
kind: Experiment
description: Your program while its holder is paused, cut off and killed.
cluster: three
rate: 50
clients: 3
duration: 37s
program:
  instances: 3
sequential: true
schedule:
  - {at: 2s, fault: "pause @holder", for: lease}
  - {at: 8s, fault: "isolate @holder", for: lease}
  - {at: 14s, fault: "kill @holder", for: lease}
  - {at: 20s, fault: "pause @apps", for: lease}
  - {at: 26s, fault: "pause @holder", for: lease}
  - {at: 32s, fault: "kill @leader", for: 3s}
expectations:
  linearizable: true
  lostAcks: 0
  exclusive: true

"""Succeeds if a member has committed all that the leader had committed just before."""
import os
import sys

from client import ask

leader, member = (ask(os.environ[name], {"op": "commit-index", "timeout": 1})
                  for name in ("TERN_LEADER_ADDRESS", "TERN_ADDRESS"))
for answer in (leader, member):
    if answer["outcome"] != "ok":
        sys.exit(answer["error"])
if member["index"] < leader["index"]:
    sys.exit(f"its commit index is {member['index']}, and the leader's {leader['index']}")

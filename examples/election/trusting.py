"""Wrong: the leader writes because it renewed its lease a moment ago. After a pause, the lease is gone."""
from election import ENTRY, serve
from gateway import call

serve(lambda token: call("kv/put", **ENTRY)["header"]["revision"])

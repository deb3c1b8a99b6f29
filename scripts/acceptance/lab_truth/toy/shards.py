"""With the defects of shards, each key belongs to one of the first members."""
import zlib

# A shard is down while the leader misses its member and for a while afterwards, or from then on.
SHARD_DEFECTS = ("shard-needs-member", "loses-shard")
RETURN_TIME = 1.5
SHARD_ERROR = "the shard is gone"


def shard_of(key: str, count: int) -> str | None:
    """The lab's probes belong to no shard, so that a run does not spend a minute waiting for them."""
    return None if "ready" in key else f"db{zlib.crc32(key.encode()) % count + 1}"

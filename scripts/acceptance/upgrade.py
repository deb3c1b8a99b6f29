"""Three members of an earlier build become this one's, one after the other, under load: nothing is lost.

    upgrade.py EARLIER-TERND [TERND]

The first is stopped in an orderly way, the others are killed. Snapshots are made often, so that the new
program finds snapshot files, a database and a log with more in it.
"""
import argparse
import sys
import tempfile

from cluster import AcceptanceError, Cluster, eventually, find, refuse
from ledger import Judge, Writer


def await_writes(writers, count=300):
    """Until so many more were acknowledged through every member."""
    for writer, before in [(writer, len(writer.acknowledged)) for writer in writers]:
        eventually(f"writes through {writer.endpoint} go on", lambda: len(writer.acknowledged) >= before + count, 120)


def upgrade(cluster, binary):
    writers = Writer.start_on(cluster, 3)
    try:
        await_writes(writers)
        cluster.binary = binary
        for number, member in enumerate(cluster.members):
            member.kill() if number else member.stop()
            cluster.start_member(member)
            cluster.wait()
            await_writes(writers)
    finally:
        Writer.finish(writers)
    judge = Judge(cluster, writers)
    problems, rows, _ = judge.check()
    if len(set(judge.hashes().values())) != 1:
        problems.append("the members' hashes differ")
    return problems, rows


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("earlier")
    parser.add_argument("binary", nargs="?", default="ternd")
    options = parser.parse_args()
    try:
        with tempfile.TemporaryDirectory(prefix="upgrade-") as directory, \
                Cluster(options.earlier, directory, 3, ["--snapshot-count=400"]) as cluster:
            problems, rows = upgrade(cluster.start(), find(options.binary))
    except AcceptanceError as error:
        refuse(str(error))
    print("\n".join(problems[:20]) or f"upgrade: {rows:,} puts, none lost, none repeated, HashKV equal")
    sys.exit(1 if problems else 0)


if __name__ == "__main__":
    main()

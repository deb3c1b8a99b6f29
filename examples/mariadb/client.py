"""Tern's client for transactions on MariaDB. It stays with its member, and uses the level in the setting isolation."""
import json
import os
import sys
from typing import Any

import pymysql

APPEND = """insert into lists values (%(key)s, %(value)s)
on duplicate key update elements = concat(elements, ',', %(value)s)"""
READ = "select elements from lists where name = %(key)s"
# Galera reports a failed certification as a deadlock too.
DEADLOCK = 1213
RECORD_CHANGED = 1020


def perform(cursor: Any, step: dict[str, str]) -> list[str] | None:
    if step["op"] == "append":
        cursor.execute(APPEND, step)
        return None
    cursor.execute(READ, step)
    row = cursor.fetchone()
    return str(row[0]).split(",") if row else []


class Client:
    def __init__(self, isolation: str) -> None:
        self.setup = f"set session transaction isolation level {isolation.replace('-', ' ')}"
        self.cursor: Any = None
        self.view: Any = None

    def disconnect(self) -> None:
        if self.cursor is not None:
            self.cursor.connection.close()
        self.cursor = None

    def roll_back(self) -> None:
        try:
            if self.cursor is not None:
                self.cursor.connection.rollback()
        except pymysql.Error:
            self.disconnect()

    def cluster_view(self) -> Any:
        """The number that Galera raises with each change of its members; None if the server does not answer."""
        try:
            self.cursor.execute("show status like 'wsrep_cluster_conf_id'")
            return self.cursor.fetchall()
        except pymysql.Error:
            return None

    def is_conflict(self, code: int, is_committing: bool) -> bool:
        if not is_committing:
            return code in (DEADLOCK, RECORD_CHANGED)
        # A member that loses the others during a commit cannot know whether they have committed.
        return code == DEADLOCK and self.view is not None and self.view == self.cluster_view()

    def transact(self, steps: list[dict[str, str]]) -> dict[str, Any]:
        is_committing = False
        try:
            if self.cursor is None:
                self.cursor = pymysql.connect(host=os.environ["TERN_ADDRESS"], user="root", database="tern",
                                              init_command=self.setup).cursor()
                self.view = self.cluster_view()
            self.cursor.connection.begin()
            values = [perform(self.cursor, step) for step in steps]
            is_committing = True
            self.cursor.connection.commit()
        except pymysql.Error as error:
            if self.is_conflict(error.args[0], is_committing):
                self.roll_back()
                return {"outcome": "fail", "conflict": True, "error": str(error)}
            self.disconnect()
            return {"outcome": "unknown" if is_committing else "fail", "error": str(error)}
        return {"outcome": "ok", "values": values}


# It sets no timeout: the lab replaces a client that hangs.
opening = json.loads(sys.stdin.readline())
client = Client(opening["settings"]["isolation"])
print(json.dumps({"id": opening["id"], "outcome": "ok", "operations": ["txn"]}), flush=True)
for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({"id": request["id"], **client.transact(request["steps"])}), flush=True)

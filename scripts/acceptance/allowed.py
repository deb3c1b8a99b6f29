"""Differences that are meant, one a row, with the version of etcd that made them, or "ternd" for its own.

Rows rewrite lines on both sides, and only where the two differ; the run prints which rows it needed.
`label` and `pattern` are regular expressions: of "scene: command", and of what a line may differ in;
`only_beside`, of a line that the believed side must have said; `only_for`, of one of the other side.
The witnesses are the recorded outputs of 3.5.30 and 3.6.14, which cannot be run here.
"""
from comparison import Allowance

# All that the gateway answers, but for the headers about origins.
ANSWER = r'^(status|Content-Type:|"Not Found"|\{).*'


def hole(since, why, question, passed=r"^status 200$"):
    """A question that user_scenes.py has marked as beyond its caller's rights: etcd lets it pass, ternd refuses it."""
    return Allowance(
        since, why, rf"^gateway-rights: \w+ at m\d: {question}$", ANSWER, "",
        only_beside=passed, only_for=r"etcdserver: (permission denied|user name is empty|invalid auth token)",
    )


ALLOWED = [
    Allowance(
        "3.6", "ternd reports itself as etcd 3.6",
        r"endpoint status", r"\b3\.(4\.23|5\.\d+|6\.\d+)\b", "<version>",
    ),
    Allowance(
        "3.5", "a new cluster begins with one entry less: its version is set once, not twice",
        r"endpoint status", r"(\"raft(Applied)?Index\":|\"Raft(Applied)?Index\" : |(true|false), 2, )\d+(, \d+)?",
        r"\1<index>",
    ),
    Allowance(
        "3.5", "a new cluster begins with one entry less: its version is set once, not twice",
        r"endpoint status.* table", r"((true|false) \| 2 \|) \d+ \| \d+ \|", r"\1 <index> |",
    ),
    Allowance(
        "3.5", "alarm responses have a header (etcdctl 3.4 crashes without one)",
        r"alarm (list|disarm).* (json|simple)", r'"header":\{[^}]*\},?', "",
    ),
    Allowance(
        "3.5", "alarm responses have a header (etcdctl 3.4 crashes without one)",
        r"alarm (list|disarm).* protobuf", r"^1\.\d: .*", "",
    ),
    Allowance(
        "3.5", "alarm responses have a header (etcdctl 3.4 crashes without one)",
        r"alarm (list|disarm).* fields", r"^(stderr: .*|\".*|exit \d+|)$", "",
    ),
    Allowance(
        "3.5", "a database file also holds the term and the members of its consistent index",
        r"snapshot status .* simple", r"^[0-9a-f]+, (\d+), \d+, .*", r"<hash>, \1, <keys>, <size>",
    ),
    Allowance(
        "3.5", "a database file also holds the term and the members of its consistent index",
        r"snapshot status .* (json|fields)", r'("hash"|"Hash"|"totalKey"|"totalSize"|"Keys"|"Size")( ?: ?)\d+',
        r"\1\2<number>",
    ),
    Allowance(
        "3.5", "a database file also holds the term and the members of its consistent index",
        r"snapshot status .* table", r"^\| [0-9a-f]+ \| (\d+) \| \d+ \| .*", r"| <hash> | \1 | <keys> | <size> |",
    ),
    Allowance(
        "3.6", "a request that a learner does not serve returns FailedPrecondition, no longer Unavailable",
        r"members: ", r"code = (Unavailable|FailedPrecondition)( desc = etcdserver: rpc not supported for learner)",
        r"code = <code>\2",
    ),
    Allowance(
        "3.6", "a learner whose URLs are updated stays a learner (etcd issue 21694)",
        r"member (update|remove).* json", r'("peerURLs":\["http://127.0.0.1:8)("\],"isLearner":true)?', r"\1",
    ),
    Allowance(
        "3.6", "a learner whose URLs are updated stays a learner (etcd issue 21694)",
        r"member (update|remove).* protobuf", r"^2\.5: 1$", "",
    ),
    Allowance(
        "3.5", "alarm responses have a header (etcdctl 3.4 crashes without one)",
        r"POST /v3/maintenance/alarm", r'(, )?"header": \{[^}]*\}', "",
    ),
    Allowance(
        "3.5", "the gateway's status for FailedPrecondition is 400, no longer 412",
        r"gateway-", r"^status 412$", "status 400",
    ),
    Allowance(
        "3.5", "the gateway has a path for HashKV",
        r"POST /v3/maintenance/hashkv", ANSWER, "",
        only_beside=r"^status 404$",
    ),
    Allowance(
        "3.5", "a client whose lease expires while it waits does not get the lock",
        r'POST /v3/lock/lock .*"lease": 2\}', r"^(status|\{).*", "",
        only_beside=r'"key": "bC8y"',
    ),
    Allowance(
        "3.6", "a status has the quota and the state of a downgrade, a hash its revision",
        r"POST /v3/maintenance/(status|hashkv)",
        r'"(dbSizeQuota|downgradeInfo|hash_revision)": [^,]*, |, "storageVersion": "[^"]*"', "",
    ),
    Allowance(
        "3.5.30", "adding a member needs a connected majority instead of all members, so the next check is reached",
        r"members: etcdctl member add m6 ",
        r"(code = \w+ desc = )?etcdserver: (unhealthy cluster|Peer URLs already exists)", "<refused>",
        only_beside="unhealthy cluster", only_for="Peer URLs already exists",
    ),
    Allowance(
        "3.5", "the gateway has paths for AuthStatus and Downgrade",
        r"POST /v3/(auth/status|maintenance/downgrade)", ANSWER, "",
        only_beside=r"^status 404$",
    ),
    Allowance(
        "3.6", "a downgrade is cancelled also when there is none",
        r"maintenance/downgrade .*CANCEL", ANSWER, "",
        only_beside="no inflight downgrade job", only_for=r"^status 200$",
    ),
    Allowance(
        "3.6", "enabling or cancelling a downgrade gets a response; in 3.5 it takes effect but times out",
        r"maintenance/downgrade .*(ENABLE|CANCEL)", ANSWER, "",
        only_beside="request timed out", only_for=r"^status 200$",
    ),
    Allowance(
        "3.5", "a grant without a permission is refused as that, before its role is looked for",
        r"gateway-auth: POST /v3/auth/role/grant $", r"^\{.*", "",
        only_beside="role name not found", only_for="permission not given",
    ),
    Allowance(
        "3.6", "a refusal of maintenance has its code, no longer Unknown (etcd's v3rpc/maintenance.go)",
        r"gateway-rights: .* maintenance/(defragment|hash|alarm) ",
        r'^status (500|40[013])$|"code": \d+|\b(auth|etcdserver): ', "",
        only_beside=r'"code": 2, .*"auth: ', only_for=r'"code": (3|7|16), ',
    ),
    hole("3.4.26, 3.5.9", "a lease's keys are returned only to a client with read permission (etcd's pull request 15815)",
         r"lease/timetolive .*\[keys of a lease\]"),
    hole("3.4.42, 3.5.28", "a nested transaction needs permission too (CVE-2026-33343)", r"kv/txn .*\[nested\]"),
    hole("3.4.42, 3.5.28", "leases, alarms, compaction and the list of members need permission (CVE-2026-33413)",
         r"(lease/\w+|maintenance/alarm|kv/compaction|cluster/member/list) .*\[unguarded\]",
         passed=r"^status 200$|future revision|lease not found"),
    hole("3.4.44, 3.5.30", "a put in a transaction needs permission for prev_kv and its lease (etcd's pull requests 21682, 21687)",
         r"kv/txn .*\[options of a put\]"),
    hole("3.5.33", "an open-ended watch needs permission for its whole range (GHSA-xg4h-6gfc-h4m8)",
         r"watch .*\[open end\]"),
    hole("3.6", "a status needs a login (etcd's pull request 14663)", r"maintenance/status .*\[status\]"),
    Allowance(
        "ternd", "a request of a stream that cannot be read is refused with 400, where etcd says 500 or nothing",
        r"POST /v3/(watch|lease/keepalive) (notjson|\[\]|.*\"x\")", rf"{ANSWER}|^(Access-Control|no response).*", "",
        only_for=r"^status 400$",
    ),
    Allowance(
        "ternd", "a request from an origin that --cors does not list is refused; etcd only hides the response",
        r"^gateway-http: .*'Origin': 'http://other\.example'", rf'{ANSWER}|^"the origin .*', "",
        only_beside=r"^status 200$", only_for=r"^status 403$",
    ),
    Allowance(
        "ternd", "a certificate without a common name identifies no user; etcd treats it as a user without permissions",
        r"^certificates: etcdctl \$\{nameless\} (put|get) ",
        r"(code = \w+ desc = )?etcdserver: (permission denied|user name is empty)", "<refused>",
        only_beside="permission denied", only_for="user name is empty",
    ),
    Allowance(
        "ternd", "the gateway uses only tokens, and ignores a common name that etcd's gateway rejects",
        r"^certificates: POST [^']* with the certificate of root$", rf'{ANSWER}|^(Access-Control|"CommonName).*', "",
        only_beside="CommonName of client", only_for="user name is empty",
    ),
    Allowance(
        "ternd", "the gateway uses only tokens, and ignores a common name that etcd's gateway rejects",
        r"^certificates: POST .*<token>\} with the certificate of root$", rf'{ANSWER}|^(Access-Control|"CommonName).*', "",
        only_beside="CommonName of client", only_for=r"^status 200$",
    ),
    Allowance(
        "ternd", "a directory gets another TTL, as in 3.4; 3.5 fails",
        r"^v2-ttl: PUT d dir=true&prevExist=true", r"^(status|X-|Content-Type|'?\{).*", "",
        only_beside="nodePath .* Not a file", only_for=r"^status 200$",
    ),
    Allowance(
        "ternd", "updatedir succeeds, as in 3.4; 3.5 fails, and etcdctl reports a missing leader",
        r"^v2ctl-keys: .* updatedir /made ", r"^(?!etcdctl).*", "", only_beside="has no leader", only_for="^exit 0$",
    ),
    Allowance(
        "ternd", "HEAD works wherever GET does",
        r"^v2-members: HEAD /v2/members", r"^(status|X-|Content-Type|Allow).*", "",
        only_beside=r"^status 405$", only_for=r"^status 200$",
    ),
]

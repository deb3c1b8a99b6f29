"""Differences that are meant, one a row, with the version of etcd that made them, or "ternd" for its own.

Rows rewrite lines on both sides, and only where the two differ; the run prints which rows it needed.
`label` and `pattern` are regular expressions: of "scene: command", and of what a line may differ in;
`only_beside`, of a line that the believed side must have said; `only_for`, of one of the other side.
The witnesses are the recorded outputs of 3.5.30 and 3.6.14, which cannot be run here.
"""
from comparison import Allowance

# All that the gateway answers, but for the headers about origins.
ANSWER = r'^(status|Content-Type:|"Not Found"|\{).*'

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
        "3.5", "answers about alarms have a header (etcdctl 3.4 crashes without one)",
        r"alarm (list|disarm).* (json|simple)", r'"header":\{[^}]*\},?', "",
    ),
    Allowance(
        "3.5", "answers about alarms have a header (etcdctl 3.4 crashes without one)",
        r"alarm (list|disarm).* protobuf", r"^1\.\d: .*", "",
    ),
    Allowance(
        "3.5", "answers about alarms have a header (etcdctl 3.4 crashes without one)",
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
        "3.6", "what a learner does not serve is FailedPrecondition, no longer Unavailable",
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
        "3.5", "answers about alarms have a header (etcdctl 3.4 crashes without one)",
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
        "3.5", "whoever lost its lease while it waited does not get the lock",
        r'POST /v3/lock/lock .*"lease": 2\}', r"^(status|\{).*", "",
        only_beside=r'"key": "bC8y"',
    ),
    Allowance(
        "3.6", "a status has the quota and the state of a downgrade, a hash its revision",
        r"POST /v3/maintenance/(status|hashkv)",
        r'"(dbSizeQuota|downgradeInfo|hash_revision)": [^,]*, |, "storageVersion": "[^"]*"', "",
    ),
    Allowance(
        "3.5.30", "an addition wants a majority connected, no longer everybody, so that the next check is reached",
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
        "3.6", "whoever enables or cancels a downgrade is answered; 3.5 does it and lets the call time out",
        r"maintenance/downgrade .*(ENABLE|CANCEL)", ANSWER, "",
        only_beside="request timed out", only_for=r"^status 200$",
    ),
    Allowance(
        "ternd", "users and roles are not provided",
        r"POST /v3/auth/", ANSWER, "",
        only_for=r'"code": 12, .*"Auth\.\w+ is not provided by ternd"',
    ),
    Allowance(
        "ternd", "users and roles are not provided",
        r"gateway-auth: POST /v3/auth/authenticate .*root", ANSWER, "",
        only_for="authentication is not enabled",
    ),
    Allowance(
        "ternd", "a request of a stream that cannot be read is refused with 400, where etcd says 500 or nothing",
        r"POST /v3/(watch|lease/keepalive) (notjson|\[\]|.*\"x\")", rf"{ANSWER}|^(Access-Control|no response).*", "",
        only_for=r"^status 400$",
    ),
    Allowance(
        "ternd", "WebSocket is not provided",
        r"GET /v3/watch .*websocket", rf"{ANSWER}|^Access-Control.*", "",
        only_beside=r"^status 101$", only_for="WebSocket is not provided by ternd",
    ),
]

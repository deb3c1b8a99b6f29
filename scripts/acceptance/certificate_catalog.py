"""The shapes of the certificate comparison: a list for each group of Go's rules, and seeded combinations.

No shape states its result. etcd decides.
"""
import functools
import random
from collections.abc import Callable, Iterator
from typing import Any

import certificate_forge as der
from certificate_forge import attribute, children, extension, integer, moment, name, oid, pem, sequence, tlv
from certificate_shape import (
    Change, Recipe, Shape, authority_id, basic, constraints, edit, extend, fields, key_usage, mapping, names, policies,
    policy_constraints, rekey, settings, subject_id, usages)

PLACES = ("leaf", "intermediate", "root")
LOOPBACK = "ip:127.0.0.1"
OTHER_NAME = tlv(0xA0, oid("1.3.6.1.4.1.311.20.2.3"), tlv(0xA0, tlv(der.UTF8, b"member@store.test")))

# The resolver's data inside the comparison's namespaces.
HOSTS_FILE = """127.0.0.1 localhost node.store.test deep.node.store.test m-1.svc m_1.store.test single
::1 localhost
127.0.0.2 first second.two.test # comment.two.test
127.0.0.3 line-one.test
127.0.0.3 line.three.test
127.0.0.4 a.b.four.test
127.0.0.5 Upper.Five.test
"""
ADDRESS_RECORDS = {"node.store.test": "127.0.0.1", "forward.test": "127.0.0.7"}
POINTER_RECORDS = {"6.0.0.127.in-addr.arpa": ["one.elsewhere.test", "two.six.test"],
                   "2.0.0.127.in-addr.arpa": ["hidden.by-hosts.test"]}


def recipe(title: str, *changes: Change, difference: str | None = None) -> Recipe:
    return Recipe(title, changes, difference)


def flip(data: bytes) -> bytes:
    return data[:-1] + bytes([data[-1] ^ 1])


def extension_shapes() -> Iterator[Recipe]:
    url = tlv(0x86, b"http://ca.test/")
    access = sequence(sequence(oid("1.3.6.1.5.5.7.48.1"), url))
    variants: list[tuple[Any, ...]] = [
        ("basic", "absent", b""), ("basic", "ca", basic(True)), ("basic", "not-ca", basic(False)),
        ("basic", "not-critical", basic(True, critical=False)), ("basic", "path-0", basic(True, 0)),
        ("basic", "path-1", basic(True, 1)), ("basic", "path-negative", basic(True, -1)),
        ("basic", "path-without-ca", basic(False, 0)), ("basic", "twice", basic(True) * 2),
        ("basic", "ber-boolean", extension("2.5.29.19", sequence(b"\1\1\1"))),
        ("basic", "explicit-false", extension("2.5.29.19", sequence(b"\1\1\0"))),
        ("key-usage", "absent", b""), ("key-usage", "empty", key_usage(b"\0")),
        ("key-usage", "signature", key_usage(b"\7\x80")), ("key-usage", "encipherment", key_usage(b"\5\x20")),
        ("key-usage", "cert-sign", key_usage(b"\2\4")), ("key-usage", "bad-padding", key_usage(b"\7\x86")),
        ("usages", "absent", b""), ("usages", "empty", usages()),
        ("usages", "critical", usages("server", "client", critical=True)),
        *(("usages", kind, usages(kind)) for kind in ("server", "client", "code", "any", "private", "step-up")),
        ("unknown", "ignorable", extension("1.3.6.1.4.1.32473.9", b"anything")),
        ("unknown", "critical", extension("1.3.6.1.4.1.32473.9", der.NULL, True)),
        ("unknown", "twice", extension("1.3.6.1.4.1.32473.9", der.NULL) * 2),
        ("unknown", "long-arc", extension(f"2.25.{2**100}", der.NULL), "rfc-5280"),
        ("netscape", "email-only", extension("2.16.840.1.113730.1.1", tlv(3, b"\5\x20"))),
        ("netscape", "critical", extension("2.16.840.1.113730.1.1", tlv(3, b"\2\xc4"), True)),
        ("proxy", "ignorable", extension("1.3.6.1.5.5.7.1.14", sequence(sequence(oid("1.3.6.1.5.5.7.21.1"))))),
        ("subject-id", "set", subject_id(b"1234")), ("subject-id", "critical", subject_id(b"1234", True)),
        ("subject-id", "bare", extension("2.5.29.14", b"1234")),
        ("authority-id", "other-serial", authority_id(tlv(0xA1, tlv(0xA4, name(b"other"))), integer(7, 0x82))),
        ("authority-id", "critical", authority_id(tlv(0x80, b"1234"), critical=True)),
        ("access", "set", extension("1.3.6.1.5.5.7.1.1", access)),
        ("access", "critical", extension("1.3.6.1.5.5.7.1.1", access, True)),
        ("access", "malformed", extension("1.3.6.1.5.5.7.1.1", sequence(url))),
        ("crl-points", "critical", extension("2.5.29.31", sequence(sequence(tlv(0xA0, tlv(0xA0, url)))), True)),
        ("crl-points", "malformed", extension("2.5.29.31", sequence(url))),
        ("crl-points", "relative", extension("2.5.29.31", sequence(sequence(
            tlv(0xA0, tlv(0xA1, *children(attribute(b"list"))))))), "rfc-5280"),
        ("policies", "set", policies("a")), ("policies", "repeated", policies("aa")),
        ("policy-constraints", "explicit", policy_constraints(0)), ("mapping", "any", mapping("*", "a")),
        ("constraints", "empty", constraints([], [])),
    ]
    for place in PLACES:
        for kind, title, encoded, *difference in variants:
            yield Recipe(f"{place}/{kind}/{title}", (extend(place, kind, encoded),), *difference)


def field_shapes() -> Iterator[Recipe]:
    long = "%Y%m%d%H%M%S"
    variants: dict[str, dict[str, Any]] = {
        "expired": {"end": moment(-1)}, "early": {"start": moment(1)},
        "year-9999": {"end": tlv(24, b"99991231235959Z")}, "year-1950": {"start": tlv(23, b"500101000000Z")},
        "generalized-time": {"end": moment(9, long + "Z")}, "no-seconds": {"end": moment(9, "%y%m%d%H%MZ")},
        "offset": {"end": moment(-0.2, "%y%m%d%H%M%S-1000")}, "offset-past": {"end": moment(0.2, long + "+1000")},
        "fraction": {"end": moment(9, long + ".5Z")}, "february-30": {"end": tlv(23, b"490230000000Z")},
        "version-1": {"version": 1, "extensions": {}}, "version-2": {"version": 2, "extensions": {}},
        "version-1-extended": {"version": 1}, "version-4": {"version": 4},
        "serial-0": {"serial": integer(0)}, "serial-negative": {"serial": integer(-300)},
        "serial-long": {"serial": integer(2**250)}, "unique-ids": {"unique_ids": tlv(0x81, b"\0a") + tlv(0x82, b"\0b")},
        "bad-signature": {"edit_signature": flip},
        "algorithm-null": {"edit_algorithm": lambda old: sequence(*children(old), der.NULL)},
        "algorithm-mismatch": {"edit_inner_algorithm": flip},
        **{digest: {"digest": digest} for digest in ("sha1", "sha384", "sha512")},
        "subject-empty": {"subject": sequence()},
        **{f"subject-{title}": {"subject": name(value, tag)} for title, value, tag in [
            ("printable", b"a*b & c", der.PRINTABLE), ("printable-underscore", b"a_b", der.PRINTABLE),
            ("t61", b"m\xfcller", der.T61), ("bmp", b"\0a\0b", der.BMP), ("ia5", b"a@b", der.IA5),
            ("ia5-high", b"\xfc", der.IA5), ("numeric-letter", b"1a", der.NUMERIC), ("utf8", "å".encode(), der.UTF8)]},
    }
    for place in PLACES:
        for title, values in variants.items():
            yield recipe(f"{place}/{title}", fields(place, **values))
        yield recipe(f"{place}/subject-universal", fields(place, subject=name(b"\0\0\0a", der.UNIVERSAL)),
                     difference="rfc-5280")
    for title, issuer in (("type", name(b"intermediate", der.PRINTABLE)), ("case", name(b" Intermediate"))):
        yield recipe(f"issuer-name/{title}", fields("leaf", issuer_name=issuer), difference="name-forms")
    yield recipe("issuer-name/other", fields("leaf", issuer_name=name(b"other")))


def key_shapes() -> Iterator[Recipe]:
    def with_algorithm(*parts: bytes) -> Callable[[bytes], bytes]:
        return lambda old: sequence(sequence(*parts), children(old)[1])

    def compress(old: bytes) -> bytes:
        return sequence(children(old)[0], tlv(3, bytes([0, 2 + old[-1] % 2]), old[-64:-32]))

    def rsa_public(bits: int) -> Callable[[bytes], bytes]:
        numbers = sequence(integer(2**bits - 1), integer(65537))
        return lambda _: sequence(sequence(oid("1.2.840.113549.1.1.1"), der.NULL), tlv(3, b"\0", numbers))

    def send_unused(change: Callable[[bytes], bytes]) -> Change:
        return lambda s: s.sent.append(s.reissue(s.root, subject=name(b"unused"), edit_public_key=change))

    for place in PLACES:
        for kind in ("p192", "p224", "p384", "p521", "ed25519", "rsa512", "rsa1024", "rsa2048", "rsa2048e3", "rsa3072"):
            yield recipe(f"{place}/key/{kind}", rekey(place, kind))
        for kind in ("ed448", "secp256k1", "brainpool256"):
            yield recipe(f"{place}/key/{kind}", rekey(place, kind), difference="algorithms")
        yield recipe(f"{place}/key/compressed", fields(place, edit_public_key=compress), difference="algorithms")
        yield recipe(f"{place}/key/rsa-without-null", rekey(place, "rsa2048"),
                     fields(place, edit_public_key=with_algorithm(oid("1.2.840.113549.1.1.1"))))
    for place in ("intermediate", "root"):
        for kind in ("dsa", "sect283k1"):
            yield recipe(f"{place}/key/{kind}", rekey(place, kind))
    for kind in ("brainpool384", "brainpool512"):
        yield recipe(f"root/key/{kind}", rekey("root", kind), difference="algorithms")
    for mask in ("sha1", "sha512"):
        yield recipe(f"signature/pss-sha256-mask-{mask}", rekey("intermediate", "rsa2048"),
                     fields("leaf", salt=32, mask_digest=mask))
    yield recipe("root/key/rsa-pss", rekey("root", "rsa2048"), fields("intermediate", salt=32),
                 fields("root", edit_public_key=with_algorithm(oid("1.2.840.113549.1.1.10"))), difference="algorithms")
    for title, change in (("rsa8192", rsa_public(8192)), ("rsa8200", rsa_public(8200)), ("off-curve", flip),
                          ("p192", lambda _: der.public_der(der.new_key("p192", random.Random(0)))),
                          ("x448", lambda _: sequence(sequence(oid("1.3.101.111")), tlv(3, bytes(57))))):
        yield recipe(f"unused/key/{title}", send_unused(change))
    for digest, salt, difference in [
            ("md5", None, None), ("sha1", None, None), ("sha512", None, None), ("sha256", 32, None),
            ("sha384", 48, None), ("sha512", 64, None), ("sha1", 21, None), ("sha256", 222, "algorithms"),
            ("sha224", None, "algorithms"), ("sha3_256", None, "algorithms")]:
        yield recipe(f"signature/rsa-{digest}-salt-{salt}", rekey("intermediate", "rsa2048"),
                     fields("leaf", digest=digest, salt=salt), difference=difference)


def chain_shapes() -> Iterator[Recipe]:
    past = moment(-1)

    def cross_signed(s: Shape, trusts_second: bool) -> None:
        second = s.authority(b"second", None)
        s.sent += [s.reissue(s.root, issuer=second), s.reissue(second, issuer=s.root)]
        s.trusted = [second if trusts_second else s.authority(b"third", None)]

    def pinned(s: Shape) -> None:
        s.leaf.issuer, s.sent, s.trusted = None, [], [s.leaf]

    def rollover(s: Shape) -> None:
        s.intermediate.subject = s.root.subject

    def namesakes(count: int) -> Change:
        return lambda s: vars(s).update(trusted=[*(s.authority(b"root", None) for _ in range(count)), s.root])

    other_id = [extend("leaf", "authority-id", authority_id(tlv(0x80, b"old"))),
                extend("intermediate", "subject-id", subject_id(b"new"))]
    variants: dict[str, list[Change]] = {
        "plain": [], "direct": [Shape.drop_intermediate], "no-intermediate": [settings(sent=[])],
        "wrong-ca": [lambda s: vars(s).update(trusted=[s.authority(b"other", None)])],
        "namesake-only": [lambda s: vars(s).update(trusted=[s.authority(b"root", None)])],
        "untrusted-root-sent": [lambda s: vars(s).update(sent=[*s.sent, s.root], trusted=[s.authority(b"root", None)])],
        "root-sent": [lambda s: s.sent.append(s.root)], "repeated": [lambda s: s.sent.extend([s.leaf, *s.sent])],
        "reversed": [lambda s: s.lengthen(2), lambda s: s.sent.reverse()],
        "stranger-sent": [lambda s: s.sent.insert(0, s.authority(b"stranger", None))],
        "malformed-stranger-sent": [lambda s: s.sent.append(s.reissue(s.root, version=4))],
        "trusted-intermediate": [lambda s: vars(s).update(trusted=s.sent, sent=[])],
        "trusted-intermediate-expired-root": [lambda s: s.trusted.append(s.intermediate), fields("root", end=past)],
        "trusted-leaf": [lambda s: vars(s).update(trusted=[s.leaf])], "pinned": [pinned],
        "pinned-sha1": [pinned, fields("leaf", digest="sha1")], "pinned-expired": [pinned, fields("leaf", end=past)],
        "pinned-server-only": [pinned, extend("leaf", "usages", usages("server"))],
        "pinned-reissued": [pinned, lambda s: vars(s).update(trusted=[s.reissue(s.leaf)])],
        "pinned-reissued-ca": [pinned, extend("leaf", "basic", basic(True)),
                               lambda s: vars(s).update(trusted=[s.reissue(s.leaf)])],
        "named-as-its-ca": [Shape.drop_intermediate, fields("leaf", subject=name(b"root"))],
        "named-and-keyed-as-its-ca": [Shape.drop_intermediate, fields("leaf", subject=name(b"root")),
                                      lambda s: setattr(s.leaf, "key", s.root.key)],
        "other-key-id": other_id, "rollover": [rollover],
        "rollover-path-0": [rollover, extend("root", "basic", basic(True, 0))],
        "renewed-root": [lambda s: vars(s).update(trusted=[s.reissue(s.root, end=past), s.reissue(s.root)])],
        "expired-copy-trusted": [lambda s: s.trusted.insert(0, s.reissue(s.intermediate, end=past))],
        "expired-copy-sent": [lambda s: s.sent.insert(0, s.reissue(s.intermediate, end=past))],
        "misused-copy-sent": [lambda s: s.sent.insert(0, s.reissue(s.intermediate)),
                              lambda s: s.sent[0].extensions.update(usages=usages("code"))],
        "cross-signed": [lambda s: cross_signed(s, True)], "loop": [lambda s: cross_signed(s, False)],
        "large": [extend("leaf", "unknown", extension("1.3.6.1.4.1.32473.9", bytes(50_000)))],
        **{f"depth-{count}": [functools.partial(Shape.lengthen, count=count)] for count in (10, 98, 99)},
        **{f"namesakes-{count}": [namesakes(count)] for count in (3, 98, 99)},
    }
    for title, changes in variants.items():
        yield recipe(f"chain/{title}", *changes)
    for size in (200_000, 270_000):
        yield recipe(f"chain/bytes-{size}", extend("leaf", "unknown", extension("1.3.6.1.4.1.32473.9", bytes(size))),
                     difference="large-chain" if size < 256 << 10 else None)


def name_shapes() -> Iterator[Recipe]:
    node = "node.store.test"
    for host, *entries in [
            *((node, f"dns:{pattern}") for pattern in (
                node, "NODE.Store.test", node + ".", "*.store.test", "*.STORE.test", "*.test", "*.*.test", "*",
                "n*.store.test", "node.*.test", ".store.test", "other.store.test", "", node + "\0.other.test")),
            ("NODE.store.test", "dns:" + node), (node + ".", "dns:" + node), (node + ".", "dns:*.store.test"),
            ("deep." + node, "dns:*.store.test"), ("m-1.svc", "dns:*.svc"), ("m_1.store.test", "dns:*.store.test"),
            ("m_1.store.test", "dns:m_1.store.test"), ("single", "dns:single"), ("single", "dns:*"),
            ("single", "dns:*.single"), ("localhost", LOOPBACK), (node, "uri:https://" + node), (node, "email:a@" + node),
            ("[::1]", "ip:::1"), ("[::1]", LOOPBACK), ("[::1]", "dns:::1"),
            *(("127.0.0.1", entry) for entry in (
                "dns:127.0.0.1", "dns:127.1", "dns:*.0.0.1", "ip:::ffff:127.0.0.1", "ip:127.0.0.9", "dns:localhost"))]:
        yield recipe(f"name/{host} {entries[0]!r}", settings(host=host), extend("leaf", "names", names(*entries)),
                     difference="name-forms" if entries == ["dns:*.STORE.test"] else None)
    yield recipe("name/common-name-only", settings(host=node), fields("leaf", subject=name(node.encode())),
                 extend("leaf", "names", b""))
    extras: list[str | bytes] = [
            "dns:bücher.test", "dns:a b", "dns:a..b", "email:no-at-sign", OTHER_NAME, tlv(0x87, bytes(5)),
            *(f"uri:{uri}" for uri in (
                "spiffe://store.test/ns/a", "urn:uuid:1%", "https://u:p@a.test:1/x?%#y", "https://[::1]:1", "relative",
                "https://a.test./", "https://a..test", "https://a b/", "https://a.test:x", "https://a.test/%zz", ":a",
                "1a:b", "https://[::1", "https://a%41.test", "https://a^b@c", "a\nb"))]
    for extra in extras:
        yield recipe(f"name/extra {extra!r}", extend("leaf", "names", names(LOOPBACK, extra)))
    yield recipe("name/empty", extend("leaf", "names", names()))
    yield recipe("name/empty-critical", extend("leaf", "names", names(critical=True)))
    yield recipe("name/critical", extend("leaf", "names", names(LOOPBACK, critical=True)))
    yield recipe("name/critical-other", extend("leaf", "names", names(OTHER_NAME, critical=True)), difference="rfc-5280")
    for source, pattern, difference in [
            (2, "first", None), (2, "*.two.test", None), (2, "comment.two.test", None), (2, "*.by-hosts.test", None),
            (3, "*.three.test", None), (4, "*.four.test", None), (4, "*.our.test", None), (5, "*.Five.test", None),
            (5, "*.five.test", "name-forms"), (6, "*.six.test", None), (6, "two.six.test", None),
            (6, "*.elsewhere.test", None), (6, "*.other.test", None), (7, "forward.test", None), (8, "forward.test", None)]:
        yield recipe(f"source/{source} {pattern}", settings(source=f"127.0.0.{source}"),
                     extend("leaf", "names", names(LOOPBACK, f"dns:{pattern}")), difference=difference)
    yield recipe("source/unchecked", settings(source="127.0.0.8", flags=["--experimental-peer-skip-client-san-verification"]))
    for title, subject in [
            ("equal", name(b"member")), ("case", name(b"Member")), ("bmp", name("member\0".encode("utf-16-be"), der.BMP)),
            ("nul", name(b"member\0x")), ("last", sequence(attribute(b"x"), attribute(b"member"))),
            ("first", sequence(attribute(b"member"), attribute(b"x"))), ("none", sequence())]:
        yield recipe(f"allowed-cn/{title}", fields("leaf", subject=subject), settings(flags=["--peer-cert-allowed-cn=member"]))
    for host in ("a.svc", "a_b.svc", "A.svc.", "-a.svc", "*.svc", "a.b.svc", "svc", "127.0.0.1", "[127.0.0.1]", "a+b"):
        yield recipe(f"allowed-hostname/{host}", extend("leaf", "names", names(LOOPBACK, "dns:*.svc", "dns:A+b")),
                     settings(flags=[f"--{side}-cert-allowed-hostname={host}" for side in ("client", "peer")]))


CONSTRAINED = [
    *(("dns:a.store.test", f"dns:{base}") for base in (
        "store.test", ".store.test", "a.store.test", ".a.store.test", "STORE.test", "ore.test", "", "store.test.")),
    ("dns:*.store.test", "dns:a.store.test"), ("dns:a.store.test.", "ip:127.0.0.0/8"), ("email:a..b@c", "dns:test"),
    ("ip:10.0.0.1", "ip:0.0.0.0/0"), ("ip:10.0.0.1", "ip:10.0.0.0/8"), ("ip:::1", "ip:127.0.0.0/8"),
    ("ip:::ffff:10.0.0.1", "ip:10.0.0.0/8"), ("ip:10.0.0.1", tlv(0x87, bytes([11, 0, 0, 0, 255, 0, 255, 0]))),
    *(("email:a@b.store.test", f"email:{base}") for base in ("store.test", '"a"@B.store.test', "A@b.store.test")),
    *((f"uri:{uri}", "uri:store.test") for uri in ("spiffe://a.store.test:1/x", "urn:a", "https://10.0.0.1/")),
    ("uri:urn:a", "dns:test"), ("uri:https://a.test", "uri:10.0.0.1"),
]


def constraint_shapes() -> Iterator[Recipe]:
    for entry, base in CONSTRAINED:
        for title, encoded in (("permit", constraints([base], [])), ("exclude", constraints([], [base]))):
            yield recipe(f"constraints/{title} {base!r} {entry}", extend("intermediate", "constraints", encoded),
                         extend("leaf", "names", names(LOOPBACK, entry)))
    only_store = extend("root", "constraints", constraints(["dns:store.test"], [], critical=False))
    yield recipe("constraints/common-name", only_store, fields("leaf", subject=name(b"other.test")))
    yield recipe("constraints/name-of-intermediate", only_store, extend("intermediate", "names", names("dns:other.test")))
    for title, base in (("inside", tlv(0xA4, name(b"member"))), ("outside", tlv(0xA4, name(b"x"))), ("other", OTHER_NAME)):
        for critical in (False, True):
            yield recipe(f"constraints/unsupported-{title}-critical-{critical}",
                         extend("intermediate", "constraints", constraints([base], [], critical)),
                         difference="rfc-5280" if critical and title != "outside" else None)


def file_shapes() -> Iterator[Recipe]:
    def rewrap(text: bytes) -> bytes:
        return b"".join(line + b"\n" * line.startswith(b"-") if b"END" not in line else b"\n" + line + b"\n"
                        for line in text.splitlines())

    texts: list[tuple[Any, ...]] = [
        ("crlf", lambda text: text.replace(b"\n", b"\r\n")), ("cr", lambda text: text.replace(b"\n", b"\r")),
        ("no-final-newline", bytes.rstrip), ("trailing-spaces", lambda text: text.replace(b"\n", b" \t\n")),
        ("indented", lambda text: b" " + text.replace(b"\n", b"\n ")), ("long-lines", rewrap),
        ("blank-lines", lambda text: text.replace(b"\n", b"\n\n")), ("comments", lambda text: b"a: b\n" + text + b"end\n"),
        ("headers", lambda text: text.replace(b"-----\nM", b"-----\nComment: x\n\nM")),
        ("damaged-block-first", lambda text: text[:90] + b"\n" + text), ("damaged-block-last", lambda text: text + text[:90]),
        ("truncated", lambda text: text[:150]), ("bad-base64", lambda text: text.replace(b"\nM", b"\n!", 1)),
        ("other-end-label", lambda text: text.replace(b"END ", b"END X")), ("twice", lambda text: text * 2),
        ("utf-16", lambda text: text.decode().encode("utf-16")), ("empty", lambda _: b""),
        ("byte-order-mark", lambda text: b"\xef\xbb\xbf" + text, "file-forms"),
    ]
    without_block = ("cr", "indented", "truncated", "bad-base64", "other-end-label", "utf-16", "empty")
    for kind in ("cert", "key", "ca"):
        for title, change, *listed in texts:
            difference = ["empty-ca-file"] if kind == "ca" and title in without_block else listed
            yield Recipe(f"file/{kind}/{title}", (settings(edits={kind: change}),), *difference)
        yield recipe(f"file/{kind}/pipe", settings(pipes={kind}), difference="file-forms")

    def everything(s: Shape, _: bytes) -> bytes:
        return s.plain_files()["key"] + s.plain_files()["cert"]

    def key_parts(label: str, traditional: bool, change: Callable[[list[bytes]], list[bytes]]) -> Change:
        return edit("key", lambda s, _: pem(label, sequence(*change(children(der.private_der(s.leaf.key, traditional))))))

    rsa, curve = rekey("leaf", "rsa2048"), pem("EC PARAMETERS", oid("1.2.840.10045.3.1.7"))
    variants: dict[str, list[Change]] = {
        "combined": [edit("cert", everything), edit("key", everything)],
        "cert/der": [edit("cert", lambda s, _: s.leaf.der)],
        "cert/ca-first": [edit("cert", lambda s, text: der.bundle([s.root]) + text)],
        "cert/trusted-label": [edit("cert", lambda _, text: text.replace(b"CERT", b"TRUSTED CERT"))],
        "ca/trusted-label": [edit("ca", lambda _, text: text.replace(b"CERT", b"TRUSTED CERT"))],
        "ca/trailing-bytes": [edit("ca", lambda s, _: pem("CERTIFICATE", s.root.der + sequence()))],
        "key/sec1": [key_parts("EC PRIVATE KEY", True, list)], "key/pkcs1": [rsa, key_parts("RSA PRIVATE KEY", True, list)],
        "key/sec1-as-pkcs8": [key_parts("PRIVATE KEY", True, list)],
        "key/pkcs1-as-sec1": [rsa, key_parts("EC PRIVATE KEY", True, list)],
        "key/pkcs8-as-pkcs1": [rsa, key_parts("RSA PRIVATE KEY", False, list)],
        "key/unknown-label": [key_parts("ECDSA PRIVATE KEY", True, list)], "key/no-key-label": [key_parts("KEY", True, list)],
        "key/parameters-first": [edit("key", lambda _, text: curve + text)],
        "key/sec1-no-public": [key_parts("EC PRIVATE KEY", True, lambda parts: parts[:3])],
        "key/sec1-wrong-public": [key_parts("EC PRIVATE KEY", True, lambda parts: [*parts[:3], flip(parts[3])])],
        "key/sec1-wrong-secret": [key_parts("EC PRIVATE KEY", True, lambda parts: [parts[0], flip(parts[1]), *parts[2:]])],
        "key/sec1-padded": [key_parts("EC PRIVATE KEY", True, lambda parts: [parts[0], tlv(4, b"\0", parts[1][2:]), *parts[2:]])],
        "key/sec1-no-curve": [key_parts("EC PRIVATE KEY", True, lambda parts: parts[:2])],
        "key/pkcs1-no-crt": [rsa, key_parts("RSA PRIVATE KEY", True, lambda parts: parts[:6])],
        "key/pkcs1-wrong-crt": [rsa, key_parts("RSA PRIVATE KEY", True, lambda parts: [*parts[:8], flip(parts[8])])],
        "key/pkcs8-version-2": [rekey("leaf", "ed25519"), key_parts(
            "PRIVATE KEY", False, lambda parts: [integer(1), *parts[1:], tlv(0x81, bytes(33))])],
        "key/encrypted-pkcs8": [edit("key", lambda s, _: der.encrypted_pem(s.leaf.key, False))],
        "key/encrypted-sec1": [edit("key", lambda s, _: der.encrypted_pem(s.leaf.key, True))],
        "key/other-first": [edit("key", lambda s, text: pem("PRIVATE KEY", der.private_der(s.root.key)) + text)],
        "key/other-type": [rsa, edit("key", lambda s, _: pem("PRIVATE KEY", der.private_der(s.root.key)))],
    }
    for title, changes in variants.items():
        yield recipe(f"file/{title}", *changes)
    yield recipe("file/ca/der", edit("ca", lambda s, _: s.root.der), difference="empty-ca-file")
    yield recipe("file/ca/with-key", edit("ca", lambda s, text: text + s.plain_files()["key"]), difference="file-forms")
    yield recipe("file/cert/old-label", edit("cert", lambda _, text: text.replace(b"CERT", b"X509 CERT")), difference="file-forms")
    for title, *system in [
            ("file", "SSL_CERT_FILE", "ours", "ours"), ("directory", "SSL_CERT_DIR", "certs", "certs/ours.txt"),
            ("directories", "SSL_CERT_DIR", "absent:certs", "certs/.ours"), ("nested", "SSL_CERT_DIR", "certs", "certs/a/ours"),
            ("elsewhere", "SSL_CERT_DIR", "absent", "ours")]:
        yield recipe(f"system/{title}", settings(system=tuple(system)))
    yield recipe("system/headers", settings(system=("SSL_CERT_FILE", "ours", "ours"), edits={"ca": texts[8][1]}))


def revocation_shapes() -> Iterator[Recipe]:
    def revoke(*places: str, label: str | None = None, **options: int) -> Change:
        def write(s: Shape, _: bytes) -> bytes:
            encoded = der.revocation_list(s.root, [getattr(s, place).serial for place in places], **options)
            return pem(label, encoded) if label else encoded
        return edit("crl", write)

    yield recipe("crl/empty", revoke())
    yield recipe("crl/root", revoke("root"))
    yield recipe("crl/pem-root", revoke("root", label="X509 CRL"))
    yield recipe("crl/version-1-root", revoke("root", version=1))
    variants: dict[str, list[Change]] = {
        "leaf": [revoke("leaf")], "intermediate": [revoke("intermediate")], "pem": [revoke("leaf", label="X509 CRL")],
        "expired": [revoke("leaf", days=-1)], "root-sent": [revoke("root"), lambda s: s.sent.append(s.root)],
        "unused-sent": [revoke("intermediate"), lambda s: setattr(s.leaf, "issuer", s.root)],
        "negated": [fields("leaf", serial=integer(-256)), fields("root", serial=integer(256)), revoke("root")],
    }
    for title, changes in variants.items():
        yield recipe(f"crl/{title}", *changes, difference="outgoing-crl")


def handshake_shapes() -> Iterator[Recipe]:
    rsa, tls12 = rekey("leaf", "rsa2048"), settings(tls12=True)
    real = settings(tls12=True, end_to_end=True, flags=["--tls-max-version=TLS1.2"])
    for kind in ("p256", "p384", "p521", "ed25519", "rsa1024", "rsa2048"):
        yield recipe(f"tls12/{kind}", real, rekey("leaf", kind))
    yield recipe("tls12/p224", real, rekey("leaf", "p224"), difference="legacy-tls12")
    for kind in ("p256", "rsa2048"):
        yield recipe(f"tls12/{kind}-encipherment", real, rekey("leaf", kind), extend("leaf", "key-usage", key_usage(b"\5\x20")))
    yield recipe("tls12/expired", tls12, fields("leaf", end=moment(-1)))
    yield recipe("tls12/below-minimum", tls12, settings(flags=["--tls-min-version=TLS1.3"]))
    yield recipe("tls12/ECDHE-RSA-AES128-SHA", tls12, rsa, settings(ciphers="ECDHE-RSA-AES128-SHA"), difference="grpc-cbc")
    for suite in ("ECDHE-RSA-CHACHA20-POLY1305", "ECDHE-RSA-AES128-SHA256", "ECDHE-RSA-AES256-SHA384", "ECDHE-RSA-NULL-SHA"):
        yield recipe(f"tls12/{suite}", tls12, rsa, settings(ciphers=suite))
    yield recipe("tls12/rsa-exchange", tls12, rsa, settings(ciphers="AES128-GCM-SHA256"), difference="legacy-tls12")
    for curve in ("prime256v1", "secp384r1", "secp521r1", "X25519"):
        yield recipe(f"group/{curve}", settings(curve=curve))
    yield recipe("group/X448", settings(curve="X448"), difference="algorithms")
    for protocols in ([], ["imap"], ["imap", "http/1.1"]):
        yield recipe(f"alpn/{protocols}", settings(protocols=protocols))
    yield recipe("alpn/http-1.0", settings(protocols=["http/1.0"]), difference="http-1.0")
    yield recipe("no-certificate", settings(sends_certificate=False))
    yield recipe("tls12/no-certificate", tls12, settings(sends_certificate=False))


def random_policies(s: Shape) -> None:
    s.lengthen(s.rng.randrange(2))
    for certificate in (s.leaf, *s.sent):
        certificate.extensions.update({
            "policies": policies(s.rng.choice(["", "a", "a", "b", "ab", "*", "*", "a*"])),
            "mapping": s.rng.choice([b"", b"", mapping("a", "b"), mapping("b", "a")]),
            "policy-constraints": policy_constraints(s.rng.choice([None, 0, 0, 1, 2]), s.rng.choice([None, 0, 1])),
            "inhibit-any": s.rng.choice([b"", b"", extension("2.5.29.54", integer(s.rng.randrange(2)), True)])})


def random_constraints(s: Shape) -> None:
    pairs = s.rng.sample(CONSTRAINED, 2)
    s.leaf.extensions["names"] = names(LOOPBACK, *(entry for entry, _ in pairs))
    for certificate in (s.intermediate, s.root):
        permitted = [base for _, base in s.rng.sample(pairs, s.rng.randint(1, 2))]
        certificate.extensions["constraints"] = constraints(permitted, [s.rng.choice(CONSTRAINED)[1]][:s.rng.randrange(2)])


def random_graph(s: Shape) -> None:
    """Four CAs that share names and certify each other, with a flaw in some of the certificates."""
    rng = s.rng
    authorities = [s.authority(rng.choice([b"a", b"b", b"c"]), None) for _ in range(4)]
    issued = [s.reissue(rng.choice(authorities), issuer=rng.choice(authorities)) for _ in range(12)]
    for certificate in issued:
        certificate.extensions.update(rng.choice([
            {}, {}, {"basic": basic(True, rng.randrange(2))}, {"basic": basic(False)}, {"usages": usages("client")},
            {"subject-id": subject_id(rng.randbytes(1))}, {"constraints": constraints([], ["ip:127.0.0.0/8"])}]))
        certificate.end = moment(rng.choice([-1, 9, 9, 9, 9]))
    s.leaf.issuer, s.trusted, s.sent = authorities[0], issued[:2], issued[2:]


def catalog(seed: int, combinations: int) -> list[Recipe]:
    """The listed shapes, and `combinations` of each seeded kind."""
    single = [*extension_shapes(), *field_shapes()]
    recipes = [*single, *key_shapes(), *chain_shapes(), *name_shapes(), *constraint_shapes(), *file_shapes(),
               *revocation_shapes(), *handshake_shapes()]
    rng, plain = random.Random(seed), [one for one in single if not one.difference]
    for number in range(combinations):
        parts = rng.sample(plain, 2)
        recipes += [recipe(f"random/policies-{number}", random_policies), recipe(f"random/graph-{number}", random_graph),
                    recipe(f"random/constraints-{number}", random_constraints),
                    recipe(f"random/{parts[0].name} + {parts[1].name}", *parts[0].changes, *parts[1].changes)]
    return recipes

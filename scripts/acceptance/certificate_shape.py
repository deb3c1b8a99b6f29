"""A shape is a PKI with its files and names. It starts valid, and the catalog's changes are applied to it."""
import copy
import dataclasses
import random
from collections.abc import Callable
from typing import Any

from certificate_forge import (
    TRUE, Certificate, bundle, extension, general_name, integer, name, new_key, oid, pem, private_der, sequence, tlv)

USAGES = {"server": "1.3.6.1.5.5.7.3.1", "client": "1.3.6.1.5.5.7.3.2", "code": "1.3.6.1.5.5.7.3.3",
          "any": "2.5.29.37.0", "private": "1.3.6.1.4.1.32473.1", "step-up": "2.16.840.1.113730.4.1"}
POLICIES = {"a": "1.3.6.1.4.1.32473.2", "b": "1.3.6.1.4.1.32473.3", "*": "2.5.29.32.0"}


def names(*entries: str | bytes, critical: bool = False) -> bytes:
    return extension("2.5.29.17", sequence(*map(general_name, entries)), critical)


def basic(is_ca: bool, path: int | None = None, critical: bool = True) -> bytes:
    return extension("2.5.29.19", sequence(TRUE if is_ca else b"", b"" if path is None else integer(path)), critical)


def key_usage(bits: bytes) -> bytes:
    return extension("2.5.29.15", tlv(3, bits), True)


def usages(*kinds: str, critical: bool = False) -> bytes:
    return extension("2.5.29.37", sequence(*(oid(USAGES[kind]) for kind in kinds)), critical)


def constraints(permitted: list[Any], excluded: list[Any], critical: bool = True) -> bytes:
    lists = [tlv(tag, *(sequence(general_name(base)) for base in bases))
             for tag, bases in ((0xA0, permitted), (0xA1, excluded)) if bases]
    return extension("2.5.29.30", sequence(*lists), critical)


def policies(letters: str) -> bytes:
    return extension("2.5.29.32", sequence(*(sequence(oid(POLICIES[one])) for one in letters))) if letters else b""


def mapping(issuer: str, subject: str) -> bytes:
    return extension("2.5.29.33", sequence(sequence(oid(POLICIES[issuer]), oid(POLICIES[subject]))), True)


def policy_constraints(explicit: int | None, no_mapping: int | None = None) -> bytes:
    fields = (integer(value, tag) for tag, value in ((0x80, explicit), (0x81, no_mapping)) if value is not None)
    return extension("2.5.29.36", sequence(*fields), True)


def subject_id(value: bytes, critical: bool = False) -> bytes:
    return extension("2.5.29.14", tlv(4, value), critical)


def authority_id(*fields: bytes, critical: bool = False) -> bytes:
    return extension("2.5.29.35", sequence(*fields), critical)


class Shape:
    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.root = self.authority(b"root", None)
        self.intermediate = self.authority(b"intermediate", self.root)
        self.leaf = Certificate(name(b"member"), new_key("p256", rng), self.serial(), self.intermediate, {
            "names": names("ip:127.0.0.1"), "usages": usages("server", "client")})
        # The certificates that follow the leaf in a handshake, and those of the CA file.
        self.sent = [self.intermediate]
        self.trusted = [self.root]
        # Changes to the files "cert", "key", "ca" and "crl"; the last exists only if it is listed here.
        self.edits: dict[str, Callable[[bytes], bytes]] = {}
        self.pipes: set[str] = set()
        # Replaces the CA file: a variable and its value, and the CA's path below the shape's directory.
        self.system: tuple[str, str, str] | None = None
        self.host = "127.0.0.1"
        self.source = "127.0.0.1"
        self.flags: list[str] = []
        # What the test's end of a handshake offers.
        self.tls12 = False
        self.ciphers = "ALL"
        self.curve: str | None = None
        self.protocols = ["http/1.1"]
        self.sends_certificate = True
        # Also connects the real programs to each other, because OpenSSL cannot stand in for Go.
        self.end_to_end = False

    def serial(self) -> bytes:
        return integer(self.rng.getrandbits(63) + 1)

    def authority(self, subject: bytes, issuer: Certificate | None) -> Certificate:
        return Certificate(name(subject), new_key("p256", self.rng), self.serial(), issuer,
                           {"basic": basic(True), "key-usage": key_usage(b"\1\6")})

    def reissue(self, original: Certificate, **fields: Any) -> Certificate:
        """A certificate with the same name and key."""
        return dataclasses.replace(original, serial=self.serial(), extensions=dict(original.extensions), **fields)

    def drop_intermediate(self) -> None:
        self.leaf.issuer, self.sent = self.root, []

    def lengthen(self, count: int) -> None:
        """Inserts further intermediates above the leaf."""
        for _ in range(count):
            self.leaf.issuer = self.authority(b"level %d" % len(self.sent), self.leaf.issuer)
            self.sent.insert(0, self.leaf.issuer)

    def plain_files(self) -> dict[str, bytes]:
        return {"cert": bundle([self.leaf, *self.sent]), "key": pem("PRIVATE KEY", private_der(self.leaf.key)),
                "ca": bundle(self.trusted)}

    def files(self) -> dict[str, bytes]:
        plain = self.plain_files()
        return plain | {kind: edit(plain.get(kind, b"")) for kind, edit in self.edits.items()}


Change = Callable[[Shape], object]


@dataclasses.dataclass
class Recipe:
    name: str
    changes: tuple[Change, ...]
    # The ID of an intended difference in docs/store/tls.md. The reasons for them:
    # - algorithms: they have at least 112 bits of security.
    # - rfc-5280: these valid forms grant nothing. A critical directory name constraint is
    #   enforced, and one of an unknown type refuses every SAN of that type.
    # - name-forms: RFC 5280 and DNS define them as equal, and the signature must still match.
    # - file-forms: the files are the operator's own, and only usable certificates are trusted.
    # - large-chain: etcd verifies the chain, and then fails to fit it into a session ticket.
    # - grpc-cbc: etcd's ports and peers use these suites; only its gRPC client omits them.
    # - http-1.0: the port serves that protocol.
    # - empty-ca-file: etcd starts and then trusts nobody, without naming the cause.
    # - outgoing-crl: etcd checks only incoming connections, and so sends data to a revoked peer.
    # - legacy-tls12: RSA key exchange has no forward secrecy; 3DES, RC4 and SHA-1 are broken.
    #   OpenSSL uses P-224 only if both ends offer it for key exchange, which Go never does.
    difference: str | None = None

    def build(self, seed: int) -> Shape:
        shape = Shape(random.Random(f"{seed} {self.name}"))
        for change in self.changes:
            change(shape)
        return shape


def settings(**values: Any) -> Change:
    return lambda shape: vars(shape).update(copy.deepcopy(values))


def fields(place: str, **values: Any) -> Change:
    """Sets fields of the "leaf", the "intermediate" or the "root"."""
    return lambda shape: vars(getattr(shape, place)).update(copy.deepcopy(values))


def extend(place: str, kind: str, encoded: bytes) -> Change:
    return lambda shape: getattr(shape, place).extensions.update({kind: encoded})


def rekey(place: str, kind: str) -> Change:
    return lambda shape: setattr(getattr(shape, place), "key", new_key(kind, shape.rng, place))


def edit(kind: str, change: Callable[[Shape, bytes], bytes]) -> Change:
    return lambda shape: shape.edits.update({kind: lambda text: change(shape, text)})

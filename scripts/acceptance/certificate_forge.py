"""Writes certificates, keys and revocation lists byte by byte, so that they can be malformed on purpose.

The `cryptography` package only makes keys and signatures.
"""
import base64
import dataclasses
import functools
import ipaddress
import random
import time
from collections.abc import Callable
from typing import Any

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import dsa, ec, ed448, ed25519, padding, rsa

DAY = 86400
NULL = b"\5\0"
TRUE = b"\1\1\xff"
UTF8, NUMERIC, PRINTABLE, T61, IA5, VISIBLE, UNIVERSAL, BMP = 12, 18, 19, 20, 22, 26, 28, 30


def tlv(tag: int, *parts: bytes) -> bytes:
    body = b"".join(parts)
    size = len(body).to_bytes((len(body).bit_length() + 7) // 8, "big")
    return bytes([tag]) + (bytes([len(body)]) if len(body) < 128 else bytes([128 + len(size)]) + size) + body


def sequence(*parts: bytes) -> bytes:
    return tlv(0x30, *parts)


def integer(value: int, tag: int = 2) -> bytes:
    return tlv(tag, value.to_bytes((value + (value < 0)).bit_length() // 8 + 1, "big", signed=True))


def oid(text: str) -> bytes:
    first, second, *rest = map(int, text.split("."))
    return tlv(6, *(bytes(arc >> shift & 127 | (128 if shift else 0)
                          for shift in reversed(range(0, max(arc.bit_length(), 1), 7)))
                    for arc in (first * 40 + second, *rest)))


def children(element: bytes) -> list[bytes]:
    """The elements inside a constructed element."""
    def sizes(data: bytes) -> tuple[int, int]:
        count = data[1] - 128 if data[1] > 127 else 0
        return 2 + count, int.from_bytes(data[2:2 + count], "big") if count else data[1]
    rest, found = element[sizes(element)[0]:], []
    while rest:
        end = sum(sizes(rest))
        found.append(rest[:end])
        rest = rest[end:]
    return found


def attribute(value: bytes, tag: int = UTF8, kind: str = "2.5.4.3") -> bytes:
    return tlv(0x31, sequence(oid(kind), tlv(tag, value)))


def name(value: bytes, tag: int = UTF8) -> bytes:
    return sequence(attribute(value, tag))


def moment(days: float, form: str = "%y%m%d%H%M%SZ") -> bytes:
    return tlv(23 if "%y" in form else 24, time.strftime(form, time.gmtime(time.time() + days * DAY)).encode())


def extension(identifier: str, value: bytes, critical: bool = False) -> bytes:
    return sequence(oid(identifier), TRUE if critical else b"", tlv(4, value))


def general_name(text: str | bytes) -> bytes:
    """From "dns:a.test", "ip:10.0.0.0/8", "email:…" or "uri:…"; bytes are taken as they are."""
    if isinstance(text, bytes):
        return text
    kind, value = text.split(":", 1)
    if kind != "ip":
        return tlv({"email": 0x81, "dns": 0x82, "uri": 0x86}[kind], value.encode())
    if "/" not in value:
        return tlv(0x87, ipaddress.ip_address(value).packed)
    network = ipaddress.ip_network(value)
    return tlv(0x87, network.network_address.packed, network.netmask.packed)


def pem(label: str, data: bytes, width: int = 64) -> bytes:
    text = base64.b64encode(data).decode()
    lines = [text[start:start + width] for start in range(0, len(text), width)]
    return "\n".join([f"-----BEGIN {label}-----", *lines, f"-----END {label}-----", ""]).encode()


CURVES = {"p192": ec.SECP192R1, "p224": ec.SECP224R1, "p256": ec.SECP256R1, "p384": ec.SECP384R1,
          "p521": ec.SECP521R1, "secp256k1": ec.SECP256K1, "brainpool256": ec.BrainpoolP256R1,
          "brainpool384": ec.BrainpoolP384R1, "brainpool512": ec.BrainpoolP512R1, "sect283k1": ec.SECT283K1}
# For each digest: its own identifier, and those of signatures by RSA and by ECDSA.
DIGESTS = {
    "md5": ("1.2.840.113549.2.5", "1.2.840.113549.1.1.4", ""),
    "sha1": ("1.3.14.3.2.26", "1.2.840.113549.1.1.5", "1.2.840.10045.4.1"),
    "sha224": ("2.16.840.1.101.3.4.2.4", "1.2.840.113549.1.1.14", "1.2.840.10045.4.3.1"),
    "sha256": ("2.16.840.1.101.3.4.2.1", "1.2.840.113549.1.1.11", "1.2.840.10045.4.3.2"),
    "sha384": ("2.16.840.1.101.3.4.2.2", "1.2.840.113549.1.1.12", "1.2.840.10045.4.3.3"),
    "sha512": ("2.16.840.1.101.3.4.2.3", "1.2.840.113549.1.1.13", "1.2.840.10045.4.3.4"),
    "sha3_256": ("2.16.840.1.101.3.4.2.8", "2.16.840.1.101.3.4.3.14", "2.16.840.1.101.3.4.3.10"),
}


@functools.cache
def rsa_key(bits: int, exponent: int, _holder: str) -> Any:
    """RSA keys are slow to make, so shapes share them. They do not depend on the seed."""
    return rsa.generate_private_key(exponent, bits)


@functools.cache
def dsa_key(_holder: str) -> Any:
    return dsa.generate_private_key(2048)


def new_key(kind: str, rng: random.Random, holder: str = "") -> Any:
    if kind.startswith("rsa"):
        bits, _, exponent = kind[3:].partition("e")
        return rsa_key(int(bits), int(exponent or 65537), holder)
    if kind == "dsa":
        return dsa_key(holder)
    if kind == "ed25519":
        return ed25519.Ed25519PrivateKey.from_private_bytes(rng.randbytes(32))
    if kind == "ed448":
        return ed448.Ed448PrivateKey.from_private_bytes(rng.randbytes(57))
    return ec.derive_private_key(rng.getrandbits(180) + 1, CURVES[kind]())


def public_der(key: Any) -> bytes:
    return key.public_key().public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)


def private_der(key: Any, traditional: bool = False) -> bytes:
    form = serialization.PrivateFormat.TraditionalOpenSSL if traditional else serialization.PrivateFormat.PKCS8
    return key.private_bytes(serialization.Encoding.DER, form, serialization.NoEncryption())


def encrypted_pem(key: Any, traditional: bool) -> bytes:
    form = serialization.PrivateFormat.TraditionalOpenSSL if traditional else serialization.PrivateFormat.PKCS8
    return key.private_bytes(serialization.Encoding.PEM, form, serialization.BestAvailableEncryption(b"password"))


def signer(key: Any, digest: str, salt: int | None, mask_digest: str = "") -> tuple[bytes, Callable[[bytes], bytes]]:
    """The algorithm identifier and the function that signs. A salt length selects RSA-PSS. DSA uses SHA-256."""
    if isinstance(key, dsa.DSAPrivateKey):
        return sequence(oid("2.16.840.1.101.3.4.3.2")), lambda data: key.sign(data, hashes.SHA256())
    if isinstance(key, ed25519.Ed25519PrivateKey | ed448.Ed448PrivateKey):
        return children(public_der(key))[0], key.sign
    function, (own, by_rsa, by_ecdsa) = getattr(hashes, digest.upper())(), DIGESTS[digest]
    if isinstance(key, ec.EllipticCurvePrivateKey):
        return sequence(oid(by_ecdsa)), lambda data: key.sign(data, ec.ECDSA(function))
    if salt is None:
        return sequence(oid(by_rsa), NULL), lambda data: key.sign(data, padding.PKCS1v15(), function)
    mask_digest = mask_digest or digest
    mask = sequence(oid("1.2.840.113549.1.1.8"), sequence(oid(DIGESTS[mask_digest][0]), NULL))
    parameters = sequence(tlv(0xA0, sequence(oid(own), NULL)), tlv(0xA1, mask), tlv(0xA2, integer(salt)))
    scheme = padding.PSS(padding.MGF1(getattr(hashes, mask_digest.upper())()), salt)
    return sequence(oid("1.2.840.113549.1.1.10"), parameters), lambda data: key.sign(data, scheme, function)


@dataclasses.dataclass
class Certificate:
    """The fields of a certificate. An issuer of None means that it is self-signed."""

    subject: bytes
    key: Any
    serial: bytes
    issuer: "Certificate | None" = None
    # Encoded extensions by a short name; an empty value omits one.
    extensions: dict[str, bytes] = dataclasses.field(default_factory=dict)
    version: int = 3
    start: bytes = dataclasses.field(default_factory=lambda: moment(-2))
    end: bytes = dataclasses.field(default_factory=lambda: moment(30))
    digest: str = "sha256"
    salt: int | None = None
    # The digest of RSA-PSS's mask generation function, if it is another one.
    mask_digest: str = ""
    issuer_name: bytes | None = None
    unique_ids: bytes = b""
    edit_public_key: Callable[[bytes], bytes] = bytes
    edit_algorithm: Callable[[bytes], bytes] = bytes
    edit_inner_algorithm: Callable[[bytes], bytes] = bytes
    edit_signature: Callable[[bytes], bytes] = bytes

    @functools.cached_property
    def der(self) -> bytes:
        issuer = self.issuer or self
        algorithm, sign = signer(issuer.key, self.digest, self.salt, self.mask_digest)
        algorithm = self.edit_algorithm(algorithm)
        extensions = b"".join(self.extensions.values())
        body = sequence(
            tlv(0xA0, integer(self.version - 1)) if self.version != 1 else b"", self.serial,
            self.edit_inner_algorithm(algorithm), self.issuer_name or issuer.subject, sequence(self.start, self.end),
            self.subject, self.edit_public_key(public_der(self.key)), self.unique_ids,
            tlv(0xA3, sequence(extensions)) if extensions else b"")
        return sequence(body, algorithm, tlv(3, b"\0", self.edit_signature(sign(body))))


def bundle(certificates: list[Certificate]) -> bytes:
    return b"".join(pem("CERTIFICATE", certificate.der) for certificate in certificates)


def revocation_list(issuer: Certificate, serials: list[bytes], version: int = 2, days: int = 30) -> bytes:
    algorithm, sign = signer(issuer.key, "sha256", None)
    entries = sequence(*(sequence(serial, moment(-1)) for serial in serials)) if serials else b""
    body = sequence(integer(1) if version == 2 else b"", algorithm, issuer.subject, moment(-9), moment(days), entries)
    return sequence(body, algorithm, tlv(3, b"\0", sign(body)))

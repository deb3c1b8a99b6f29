"""Requests of the v2 API, as curl sends them."""
import base64
import http.client
import json
import urllib.parse


def connect(member, seconds=15):
    if not member.tls:
        return http.client.HTTPConnection(member.endpoint, timeout=seconds)
    # With v2's users on, etcd hangs up on a certificate without a common name.
    return http.client.HTTPSConnection(member.endpoint, timeout=seconds, context=member.tls.client_context("client"))


class Request:
    """One request, sent at once; the head of its response is waited for."""

    def __init__(self, member, method, path, form=None, body=None, user=None, headers=None, seconds=15):
        headers = dict(headers or {})
        if form is not None:
            body = form if isinstance(form, str) else urllib.parse.urlencode(form)
            headers.setdefault("Content-Type", "application/x-www-form-urlencoded")
        elif body is not None:
            body = body if isinstance(body, str) else json.dumps(body)
            headers.setdefault("Content-Type", "application/json")
        if user:
            headers["Authorization"] = "Basic " + base64.b64encode(user.encode()).decode()
        self.connection = connect(member, seconds)
        try:
            self.connection.request(method, path, body, headers)
            self.response = self.connection.getresponse()
        except BaseException:
            self.connection.close()
            raise
        self.status = self.response.status

    def text(self):
        try:
            return self.response.read().decode(errors="backslashreplace")
        finally:
            self.connection.close()

    def json(self):
        return json.loads(self.text())

    def lines(self, silence):
        """What comes until the response ends, or nothing has for so many seconds."""
        lines = []
        self.connection.sock.settimeout(silence)
        try:
            while line := self.response.readline():
                lines.append(line.decode())
            return lines + ["(ended)"]
        except TimeoutError:
            return lines + ["(waits)"]
        finally:
            self.connection.close()

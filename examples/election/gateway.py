"""A minimal client of etcd's JSON gateway, for clusters without TLS or users."""
import base64
import collections
import http.client
import json
import os
from typing import Any

ENDPOINTS = collections.deque(os.environ["ETCDCTL_ENDPOINTS"].split(","))


class Unavailable(Exception):
    """A request failed, and may or may not have taken effect."""


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def call(path: str, **request: Any) -> Any:
    """Sends one request. After a failure, the next one goes to another member."""
    connection = http.client.HTTPConnection(ENDPOINTS[0].removeprefix("http://"), timeout=1)
    try:
        connection.request("POST", f"/v3/{path}", json.dumps(request))
        response = json.load(connection.getresponse())
        if "header" not in response.get("result", response):
            raise ValueError(response)
        return response.get("result", response)
    except (OSError, ValueError, http.client.HTTPException) as error:
        ENDPOINTS.rotate()
        raise Unavailable(str(error)) from error
    finally:
        connection.close()

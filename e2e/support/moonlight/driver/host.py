# SPDX-License-Identifier: Apache-2.0
"""An app's HTTP requests to one host."""

import os
import ssl
from contextlib import closing
from http.client import HTTPSConnection
from pathlib import Path
from typing import Any

from settings import CHANNEL_MASKS, Launch, Settings, video_formats
from wheel_modules import load

HOST_CODECS = {"h264": 0x1, "h265": 0x100, "av1": 0x10000}
UNAUTHORIZED = 401
TIMEOUT_S = 60


class Host:
    def __init__(self, address: str, port: int, folder: Path) -> None:
        self._folder = folder
        self._pinned = folder / "host.pem"
        self._identity = load("identity").Identity(folder)
        self._http = load("http_client").NvHTTP(address, self._identity, http_port=port)

    def server_info(self) -> dict[str, object]:
        info = self._info()
        return {
            "hostname": info.hostname,
            "uniqueId": info.unique_id,
            "isPaired": info.paired,
            "currentGame": info.current_game,
            "state": info.state,
            "httpsPort": info.https_port,
            "codecs": [name for name, bit in HOST_CODECS.items() if info.server_codec_mode_support & bit],
        }

    def pair(self, pin: str) -> None:
        self._pinned.write_bytes(load("pairing").pair(self._http, self._identity, pin, self._public_info()))

    def apps(self) -> list[dict[str, object]]:
        self._public_info()
        return [{"id": app.id, "title": app.name} for app in self._http.get_app_list()]

    def download(self, path: str, query: str, file: str) -> None:
        self._public_info()
        Path(file).write_bytes(self._get(path, query))

    def launch(self, app_id: int | None, settings: Settings, core_query: str) -> Launch:
        """Without `app_id`, resumes the current game."""
        info = self._info()
        key, iv = os.urandom(16), os.urandom(4) + bytes(12)
        width, height, rate = settings["widthPixels"], settings["heightPixels"], settings["framerate"]
        surround = CHANNEL_MASKS[settings["channels"]] << 16 | settings["channels"]
        if app_id is None:
            mode = f"&appid={info.current_game}&mode={width}x{height}x{rate}" if settings["resumesWithMode"] else ""
            url = self._http.resume_app(key, iv, surround, launch_query_params=mode + core_query)
        else:
            video = (width, height, rate, settings["bitrateKbps"], video_formats(settings))
            url = self._http.launch_app(app_id, *video, key, iv, surround, launch_query_params=core_query)
        if not url:
            raise ConnectionError("the host's answer has no sessionUrl0")
        return Launch(info.address, info.app_version, info.gfe_version, info.server_codec_mode_support, url, key, iv)

    def quit(self) -> None:
        self._public_info()
        self._http.quit_app()

    def _public_info(self) -> Any:
        """Also learns the TLS port."""
        info = self._http.parse_server_info(self._http.get_server_info())
        self._http.https_port = info.https_port
        return info

    def _info(self) -> Any:
        public = self._public_info()
        if not self._pinned.exists():
            return public
        try:
            return self._http.parse_server_info(self._get("/serverinfo", "").decode())
        except load("exceptions").HttpResponseError as error:
            if error.status_code != UNAUTHORIZED:
                raise
            return public

    def _get(self, path: str, query: str) -> bytes:
        """moonlight-python cannot fetch images and, unlike the apps, does not check the pinned certificate."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        context.load_cert_chain(self._folder / "cert.pem", self._folder / "key.pem")
        connection = HTTPSConnection(self._http.address, self._http.https_port, timeout=TIMEOUT_S, context=context)
        with closing(connection):
            connection.connect()
            presented = connection.sock.getpeercert(binary_form=True)
            if self._pinned.exists() and presented != ssl.PEM_cert_to_DER_cert(self._pinned.read_text()):
                raise ConnectionError("the host's certificate has changed since pairing")
            connection.request("GET", f"{path}?uniqueid={self._identity.unique_id}&{query}")
            response = connection.getresponse()
            body = response.read()
        if body.startswith(b"<"):
            self._http.verify_response_status(body.decode())
        if response.status != 200:
            raise load("exceptions").HttpResponseError(response.status, response.reason)
        return body

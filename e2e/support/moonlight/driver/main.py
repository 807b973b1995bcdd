# SPDX-License-Identifier: Apache-2.0
"""main.py ADDRESS PORT IDENTITY_FOLDER: a Moonlight app without a screen, which driver.ts controls with JSON lines."""

import json
import os
import signal
import sys
import threading
from collections.abc import Callable
from pathlib import Path
from typing import TypedDict

from core import LAUNCH_QUERY, Stream
from host import Host
from settings import Settings

output_lock = threading.Lock()


class Request(TypedDict):
    id: int
    command: str
    args: list[object]


def emit(message: dict[str, object]) -> None:
    with output_lock:
        print(json.dumps(message), flush=True)


class App:
    def __init__(self, host: Host) -> None:
        self._host = host
        self._latest: Stream | None = None
        # The core must not start and stop at the same time.
        self._lock = threading.RLock()
        self._commands: dict[str, Callable[..., object]] = {
            "ready": lambda: None,
            "server-info": host.server_info,
            "pair": host.pair,
            "apps": host.apps,
            "download": host.download,
            "quit": host.quit,
            "launch": self._launch,
            "disconnect": self.disconnect,
            "input": lambda function, *values: self._stream.send(function, list(values)),
            "request-key-frame": lambda: self._stream.request_key_frame(),
            "stats": lambda: {"video": self._stream.video.stats(), "audio": self._stream.sound.stats()},
            "frames": self._send_frames,
            "screenshot": lambda path: self._stream.video.screenshot(path),
        }

    def answer(self, request: Request) -> None:
        try:
            value = self._commands[request["command"]](*request["args"])
            emit({"type": "result", "id": request["id"], "value": value})
        except Exception as error:
            message = getattr(error, "status_message", f"{type(error).__name__}: {error}")
            emit({"type": "error", "id": request["id"], "message": message, "status": getattr(error, "status_code", 0)})

    def disconnect(self) -> None:
        with self._lock:
            if self._latest is not None:
                self._latest.close()

    @property
    def _stream(self) -> Stream:
        if self._latest is None:
            raise RuntimeError("there is no stream: launch or resume first")
        return self._latest

    def _launch(self, app_id: int | None, settings: Settings) -> None:
        launch = self._host.launch(app_id, settings, LAUNCH_QUERY)
        with self._lock:
            self.disconnect()
            emit({"type": "starting"})
            self._latest = Stream(launch, settings, emit)

    def _send_frames(self) -> None:
        """One line each, because the reader limits the length of a line."""
        for frame in self._stream.video.take_frames():
            emit({"type": "frame", "frame": frame})


def main() -> None:
    address, port, folder = sys.argv[1:]
    app = App(Host(address, int(port), Path(folder)))

    def leave(*_: object) -> None:
        app.disconnect()
        # Requests may still be waiting for the host.
        os._exit(0)

    signal.signal(signal.SIGTERM, leave)
    for line in sys.stdin:
        request: Request = json.loads(line)
        # Input keeps its order. Other requests can take long, and run side by side.
        if request["command"] == "input":
            app.answer(request)
        else:
            threading.Thread(target=app.answer, args=(request,), daemon=True).start()
    leave()


if __name__ == "__main__":
    main()

# SPDX-License-Identifier: Apache-2.0
"""Counts a stream's frames, and decodes them with FFmpeg."""

from collections import deque
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TypedDict, cast

import av

DECODERS = {"h264": "h264", "h265": "hevc", "av1": "libdav1d"}
MAX_LOGGED_FRAMES = 20_000


class Frame(TypedDict):
    number: int
    atUnixMs: float
    rtpTimestamp: int
    bytes: int
    isKey: bool
    isDecoded: bool


class Video:
    def __init__(self, codec: str, decodes: bool) -> None:
        self._codec = codec
        self._decodes = decodes
        self._decoder = cast(av.VideoCodecContext, av.CodecContext.create(DECODERS[codec], "r"))
        # More threads would hold frames back, and without `explode` FFmpeg conceals damage.
        self._decoder.thread_count = 1
        self._decoder.options = {"err_detect": "explode"}
        # Slow decoding must not make the receiver lose packets.
        self._worker = ThreadPoolExecutor(max_workers=1)
        self._counts = dict.fromkeys(("received", "decoded", "errors", "missing", "keyFrames", "bytes"), 0)
        self._log: deque[Frame] = deque(maxlen=MAX_LOGGED_FRAMES)
        self._newest: av.VideoFrame | None = None
        self._sizes: frozenset[str] = frozenset()

    def submit(self, frame: Frame, data: bytes) -> None:
        self._worker.submit(self._process, frame, data)

    def stats(self) -> dict[str, object]:
        width, height = (self._newest.width, self._newest.height) if self._newest else (0, 0)
        size = {"widthPixels": width, "heightPixels": height, "sizes": sorted(self._sizes)}
        return {**self._counts, "codec": self._codec, **size}

    def take_frames(self) -> list[Frame]:
        """Waits for the frames that are still being decoded."""
        return self._worker.submit(lambda: [self._log.popleft() for _ in range(len(self._log))]).result()

    def screenshot(self, path: str) -> None:
        frame = self._newest
        if frame is None:
            raise RuntimeError("no frame has been decoded")
        encoder = av.CodecContext.create("png", "w")
        encoder.width, encoder.height, encoder.pix_fmt = frame.width, frame.height, "rgb24"
        Path(path).write_bytes(b"".join(map(bytes, encoder.encode(frame) + encoder.encode(None))))

    def _process(self, frame: Frame, data: bytes) -> None:
        frame["isDecoded"] = self._decodes and self._decode(data)
        self._log.append(frame)
        counts = dict(self._counts)
        counts["received"] += 1
        counts["decoded"] += frame["isDecoded"]
        counts["errors"] += self._decodes and not frame["isDecoded"]
        counts["missing"] = frame["number"] - counts["received"]
        counts["keyFrames"] += frame["isKey"]
        counts["bytes"] += frame["bytes"]
        self._counts = counts

    def _decode(self, data: bytes) -> bool:
        # A packet of FFmpeg's own has the padding that its decoders read into.
        packet = av.Packet(len(data))
        packet.update(data)
        try:
            frames = self._decoder.decode(packet)
        except av.FFmpegError:
            return False
        self._sizes |= {f"{frame.width}x{frame.height}" for frame in frames}
        if not frames or frames[-1].is_corrupt:
            return False
        self._newest = frames[-1]
        return True

# SPDX-License-Identifier: Apache-2.0
"""Decodes sound as the apps do: with libopus, into a buffer of the negotiated frame size."""

import ctypes
import math
from collections import deque

SAMPLE_RATE = 48_000
LEVEL_WINDOW_SAMPLES = SAMPLE_RATE // 4

opus = ctypes.CDLL("libopus.so.0")


class Sound:
    def __init__(self, streams: int, coupled_streams: int, mapping: bytes, frame_samples: int) -> None:
        self._channels = len(mapping)
        self._frame_samples = frame_samples
        self._pcm = (ctypes.c_float * (frame_samples * self._channels))()
        self._recent: deque[bytes] = deque(maxlen=LEVEL_WINDOW_SAMPLES // frame_samples)
        self._counts = {"decoded": 0, "errors": 0, "lost": 0}
        self._decoder = ctypes.create_string_buffer(opus.opus_multistream_decoder_get_size(streams, coupled_streams))
        layout = (self._channels, streams, coupled_streams, mapping)
        if opus.opus_multistream_decoder_init(self._decoder, SAMPLE_RATE, *layout) != 0:
            raise ValueError(f"libopus refuses the channel layout {layout}")

    def decode(self, packet: bytes) -> None:
        """An empty packet stands for a lost one."""
        if not packet:
            self._counts["lost"] += 1
            return
        wanted = self._frame_samples
        if opus.opus_multistream_decode_float(self._decoder, packet, len(packet), self._pcm, wanted, 0) != wanted:
            self._counts["errors"] += 1
            return
        self._recent.append(bytes(self._pcm))
        self._counts["decoded"] += 1

    def stats(self) -> dict[str, object]:
        samples = memoryview(b"".join(self._recent)).cast("f")
        channels = [samples[i :: self._channels] for i in range(self._channels)]
        levels = [math.hypot(*channel) / math.sqrt(len(channel) or 1) for channel in channels]
        return {**self._counts, "packetMs": 1000 * self._frame_samples / SAMPLE_RATE, "levels": levels}

# SPDX-License-Identifier: Apache-2.0
"""The settings of a stream, as types.ts describes them, and their numbers in Moonlight's interface."""

from dataclasses import dataclass
from typing import TypedDict

VIDEO_FORMATS = {"h264": 0x1, "h265": 0x100, "av1": 0x1000}
CHANNEL_MASKS = {2: 0x3, 6: 0x3F, 8: 0x63F}


class Settings(TypedDict):
    widthPixels: int
    heightPixels: int
    framerate: int
    bitrateKbps: int
    codecs: list[str]
    channels: int
    audioPacketMs: int
    packetBytes: int
    decodes: bool
    resumesWithMode: bool


@dataclass(frozen=True)
class Launch:
    """A launch that the host has accepted."""

    address: str
    app_version: str
    gfe_version: str
    codec_support: int
    session_url: str
    key: bytes
    iv: bytes


def video_formats(settings: Settings) -> int:
    return sum(VIDEO_FORMATS[codec] for codec in settings["codecs"])

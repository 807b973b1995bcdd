# SPDX-License-Identifier: Apache-2.0
"""Loads single modules of moonlight-python. Its `__init__` is not run, because that imports discovery by mDNS."""

import importlib
import importlib.util
import sys
from types import ModuleType

PACKAGE = "moonlight_python"


def load(name: str) -> ModuleType:
    if PACKAGE not in sys.modules:
        spec = importlib.util.find_spec(PACKAGE)
        if spec is None:
            raise ModuleNotFoundError("moonlight-python is not installed")
        sys.modules[PACKAGE] = importlib.util.module_from_spec(spec)
        # Only its decoder uses NumPy, and we have our own.
        sys.modules["numpy"] = ModuleType("numpy")
    return importlib.import_module(f"{PACKAGE}.{name}")

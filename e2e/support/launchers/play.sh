#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A game launcher with two games, of 64 and 32 bits, that it starts from its library in a sandbox. They write to its home.
library=$(dirname "$0")
dbus-send --session --print-reply --dest=org.freedesktop.DBus / org.freedesktop.DBus.ListNames >"$HOME/bus" 2>&1
for bits in 64 32; do
  sh "$library/pressure-vessel.sh" "$library/reader$bits" >"$HOME/gamepad$bits" 2>&1 &
done
wait

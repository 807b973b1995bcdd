// SPDX-License-Identifier: Apache-2.0
// The only file of the encoder process that reads process.env.

/** The environment for a tool that works on `display`. The process has the display's XAUTHORITY already. */
export function displayEnv(display: string): Record<string, string> {
  return { ...process.env, DISPLAY: display }
}

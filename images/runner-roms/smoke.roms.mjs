// SPDX-License-Identifier: Apache-2.0
// @ts-check
// A program in machine code for each core of a 2D system. Each fills its screen with red or white.

/**
 * @param {number} size
 * @param {Record<number, string>} parts hexadecimal bytes by their offset
 */
function rom(size, parts) {
  const bytes = Buffer.alloc(size)
  for (const [offset, hex] of Object.entries(parts)) bytes.write(hex.replaceAll(' ', ''), Number(offset), 'hex')
  return bytes
}

/** The file's extension and its content, by core. */
export const ROMS = {
  // Enables the display with a white palette.
  gambatte: { extension: 'gb', bytes: rom(0x8000, { 0x100: '00 c35001', 0x150: 'f3 3e91 e040 af e047 18fe' }) },
  // Waits for two frames, and makes the backdrop white.
  nestopia: {
    extension: 'nes',
    bytes: rom(0x6010, {
      0: '4e45531a 01 01',
      0x10: '78 2c022010fb 2c022010fb a93f8d0620 a9008d0620 a9308d0720 a9008d06208d0620 a90a8d0120 d0fe',
      0x400a: '00c0 00c0 00c0',
    }),
  },
  // Switches layers and colour math off, makes the backdrop red, and sets full brightness.
  bsnes_mercury_performance: {
    extension: 'sfc',
    bytes: rom(0x8000, {
      0: '78 9c2c21 9c3021 9c3121 9c3321 9c2121 a91f8d2221 9c2221 a90f8d0021 80fe',
      0x7fd5: '20 00 05',
      0x7ffc: '0080',
    }),
  },
  // Enables the display, and makes the backdrop red.
  mgba: {
    extension: 'gba',
    bytes: rom(0x80000, {
      0: '2e0000ea',
      0xb2: '96',
      0xc0: '0103a0e3 0010a0e3 b010c0e1 0504a0e3 1f10a0e3 b010c0e1 feffffea',
    }),
  },
  // The ARM9 powers the upper screen and makes its backdrop red. The ARM7 waits.
  desmume: {
    extension: 'nds',
    bytes: rom(0x20000, {
      0xc: '23232323',
      0x20: '00020000 00000002 00000002 40000000 00030000 00003802 00003802 04000000',
      0x200: '0103a0e3 821ca0e3 031081e3 041380e5 0118a0e3 001080e5 0504a0e3 1f10a0e3 b010c0e1 feffffea',
      0x300: 'feffffea',
    }),
  },
  // Shows a background of 256x240, and makes every colour red.
  mednafen_pce_fast: {
    extension: 'pce',
    bytes: rom(0x2000, {
      0: '78d4a9ff5301 030a13022302 030b131f2303 030c1302230f 030d13ef2300 030e13032300 030513802300 a9388d04049c050480f6',
      0x1ffe: '00e0',
    }),
  },
  // Chooses the lightest shade for the backdrop, and switches the display on.
  mednafen_wswan: {
    extension: 'ws',
    bytes: rom(0x10000, { 0: 'b000 e61c e601 e600 b001 e614 ebfe', 0xfff0: 'ea000000f0' }),
  },
  // Sets a bright backdrop, and starts display and drawing.
  mednafen_vb: {
    extension: 'vb',
    bytes: rom(0x400, {
      0x2f0: '20bc0600 40a0ff00 41d424f8 40a00100 41d470f8 40a00203 41d422f8 40a00200 41d442f8 008a',
      0x3f0: 'ffab00ff',
    }),
  },
}

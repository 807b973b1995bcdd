// SPDX-License-Identifier: Apache-2.0
// Lets Noto stand in for the East Asian fonts of Windows. Games ask for those by name, and Wine looks in them for the
// characters that its own fonts lack. Without Noto, these settings change nothing.

/** By the last word of Noto's family. */
const WINDOWS_FONTS = {
  JP: ['MS UI Gothic', 'MS Gothic', 'MS PGothic', 'MS Mincho', 'MS PMincho', 'Meiryo', 'Meiryo UI', 'Yu Gothic'],
  SC: ['SimSun', 'NSimSun', 'SimHei', 'Microsoft YaHei'],
  TC: ['MingLiU', 'PMingLiU', 'Microsoft JhengHei'],
  KR: ['Gulim', 'GulimChe', 'Dotum', 'Batang', 'Malgun Gothic'],
}

/** Changes to Wine's user.reg. */
export const FONT_SETTINGS: string = [
  String.raw`[Software\\Wine\\Fonts\\Replacements]`,
  ...Object.entries(WINDOWS_FONTS).flatMap(([region, names]) =>
    names.map((name) => `"${name}"="Noto Sans CJK ${region}"`),
  ),
].join('\n')

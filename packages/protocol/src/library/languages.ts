// SPDX-License-Identifier: Apache-2.0
// The languages that a host can choose for a PC game.

export interface Language {
  /** A BCP 47 tag. `nestri-game.json` stores it, so it must not change. */
  code: string
  /** In English. */
  name: string
  /** Of glibc, without the character set. */
  locale: string
  /** The OEM code page, in which Windows writes the names in a zip file. */
  codePage: number
  /** What authors of Inno Setup files call it, besides its code, name and locale. */
  innoNames: readonly string[]
}

export const LANGUAGES: readonly Language[] = [
  { code: 'en', name: 'English', locale: 'en_US', codePage: 437, innoNames: ['English'] },
  { code: 'de', name: 'German', locale: 'de_DE', codePage: 850, innoNames: ['Deutsch', 'ger', 'deu'] },
  { code: 'fr', name: 'French', locale: 'fr_FR', codePage: 850, innoNames: ['Français', 'fre', 'fra'] },
  { code: 'es', name: 'Spanish', locale: 'es_ES', codePage: 850, innoNames: ['Español', 'spa'] },
  { code: 'it', name: 'Italian', locale: 'it_IT', codePage: 850, innoNames: ['Italiano', 'ita'] },
  { code: 'pt', name: 'Portuguese', locale: 'pt_PT', codePage: 850, innoNames: ['Português'] },
  {
    code: 'pt-BR',
    name: 'Brazilian Portuguese',
    locale: 'pt_BR',
    codePage: 850,
    innoNames: ['Português Brasileiro', 'br', 'brazilian'],
  },
  { code: 'nl', name: 'Dutch', locale: 'nl_NL', codePage: 850, innoNames: ['Nederlands'] },
  { code: 'da', name: 'Danish', locale: 'da_DK', codePage: 850, innoNames: ['Dansk'] },
  { code: 'fi', name: 'Finnish', locale: 'fi_FI', codePage: 850, innoNames: ['Suomi'] },
  { code: 'no', name: 'Norwegian', locale: 'nb_NO', codePage: 850, innoNames: ['Norsk', 'nb'] },
  { code: 'sv', name: 'Swedish', locale: 'sv_SE', codePage: 850, innoNames: ['Svenska'] },
  { code: 'pl', name: 'Polish', locale: 'pl_PL', codePage: 852, innoNames: ['Polski'] },
  { code: 'cs', name: 'Czech', locale: 'cs_CZ', codePage: 852, innoNames: ['Čeština', 'cz'] },
  { code: 'hu', name: 'Hungarian', locale: 'hu_HU', codePage: 852, innoNames: ['Magyar'] },
  { code: 'ro', name: 'Romanian', locale: 'ro_RO', codePage: 852, innoNames: ['Română'] },
  { code: 'el', name: 'Greek', locale: 'el_GR', codePage: 737, innoNames: ['Ελληνικά'] },
  { code: 'tr', name: 'Turkish', locale: 'tr_TR', codePage: 857, innoNames: ['Türkçe'] },
  { code: 'ru', name: 'Russian', locale: 'ru_RU', codePage: 866, innoNames: ['Русский'] },
  { code: 'uk', name: 'Ukrainian', locale: 'uk_UA', codePage: 866, innoNames: ['Українська'] },
  { code: 'he', name: 'Hebrew', locale: 'he_IL', codePage: 862, innoNames: ['עברית'] },
  { code: 'th', name: 'Thai', locale: 'th_TH', codePage: 874, innoNames: ['ไทย'] },
  { code: 'ja', name: 'Japanese', locale: 'ja_JP', codePage: 932, innoNames: ['日本語', 'jp'] },
  { code: 'ko', name: 'Korean', locale: 'ko_KR', codePage: 949, innoNames: ['한국어', 'kr'] },
  {
    code: 'zh-Hans',
    name: 'Simplified Chinese',
    locale: 'zh_CN',
    codePage: 936,
    innoNames: ['简体中文', 'chinesesimplified', 'chinesesimp', 'chinese', 'schinese', 'chs', 'zh', 'cn'],
  },
  {
    code: 'zh-Hant',
    name: 'Traditional Chinese',
    locale: 'zh_TW',
    codePage: 950,
    innoNames: ['繁體中文', 'chinesetraditional', 'chinesetrad', 'tchinese', 'cht'],
  },
]

/** Undefined for a missing or unknown code. */
export function findLanguage(code: string | undefined): Language | undefined {
  return LANGUAGES.find((language) => language.code === code)
}

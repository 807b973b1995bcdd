// SPDX-License-Identifier: Apache-2.0
// Collections as their programs and their owners keep them.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Collection, core, discs, gamelist, plain, RETROARCH, scanned } from './support/collection.ts'
import type { Files } from './support/collection.ts'

const PLAYLIST = `${RETROARCH}/playlists/Nintendo - Game Boy.lpl`
const BOXES = `${RETROARCH}/thumbnails/Nintendo - Game Boy/Named_Boxarts`

const LAYOUTS: Record<string, { files: Files; added?: string[]; tiles: string[] }> = {
  EmuDeck: {
    files: {
      'emudeck/settings.sh': 'romsPath="HOME/card"/Emulation/roms\n',
      'card/Emulation/roms/gameboy': '-> gb',
      'card/Emulation/roms/gb/loop': '-> ..',
      ...core('mednafen_vb', 'Nintendo - Virtual Boy', 'vb'),
      ...discs('card/Emulation/roms/psx', 'Long Saga (USA)'),
      ...plain(
        ...[
          'roms/gb/Tennis (USA).gb',
          'roms/gb/gb_bios.zip',
          'roms/gb/USA/D/Deep, The.gb',
          'roms/switch/systeminfo.txt',
          'roms/virtualboy/Red.vb',
          'roms/fds/Disk.fds',
          'bios/disksys.rom',
          'tools/downloaded_media/gb/covers/Tennis (USA).jpg',
        ].map((path) => `card/Emulation/${path}`),
      ),
    },
    tiles: [
      'Disk | Famicom Disk System | 2',
      'Long Saga | PlayStation | 2',
      'Red | Virtual Boy | 1',
      'Tennis | Game Boy | 1 | card/Emulation/tools/downloaded_media/gb/covers/Tennis (USA).jpg',
      'The Deep | Game Boy | 1',
    ],
  },
  'ES-DE': {
    files: {
      'ES-DE/settings/es_settings.xml':
        '<string name="MediaDirectory" value="~/art" />\n<string name="ROMDirectory" value="~/disk/" />',
      'ES-DE/gamelists/psx/gamelist.xml': `<alternativeEmulator><label>Other</label></alternativeEmulator>${gamelist({ path: './saga.m3u', name: 'Long Saga', players: '1-2' }, { path: './secret.chd', hidden: 'true' })}`,
      'ES-DE/gamelists/nes/gamelist.xml':
        '<gameList><folder><path>./old</path><hidden>true</hidden></folder></gameList>',
      ...discs('disk/psx/saga.m3u', 'saga'),
      ...plain(
        'disk/psx/secret.chd',
        'disk/nes/old/a.nes',
        'disk/nes/off/noload.txt',
        'disk/nes/off/b.nes',
        'disk/nes/J/Jump.nes',
        'art/psx/covers/saga.m3u.png',
        'art/nes/screenshots/J/Jump.png',
        'art/nes/covers/J/Jump.png',
      ),
    },
    tiles: ['Jump | NES | 2 | art/nes/covers/J/Jump.png', 'Long Saga | PlayStation | 2 | art/psx/covers/saga.m3u.png'],
  },
  Batocera: {
    files: {
      'share/roms/nes/gamelist.xml': gamelist({
        path: './moon.zip',
        name: 'Moon &amp; Cave &lt;b&gt;',
        image: './images/1.png',
        thumbnail: './images/2.png',
        players: '8+',
      }),
      ...plain(
        ...[
          'moon.zip',
          '._moon.zip',
          '_info.txt',
          'images/1.png',
          'images/2.png',
          'Sun.nes',
          'images/Sun-image.jpg',
        ].map((name) => `share/roms/nes/${name}`),
        'share/roms/neogeo/neogeo.zip',
        'share/roms/neogeo/tank.zip',
      ),
    },
    added: ['~/share'],
    tiles: [
      'Moon & Cave <b> | NES | 4 | share/roms/nes/images/2.png',
      'Sun | NES | 2 | share/roms/nes/images/Sun-image.jpg',
      'tank | Arcade | 4',
    ],
  },
  RetroPie: {
    files: {
      '.emulationstation/gamelists/gb/gamelist.xml': gamelist({
        path: '/home/pi/RetroPie/roms/gb/pie.gb',
        name: 'Pie Fight',
        players: '2',
        image: '~/.emulationstation/downloaded_images/gb/7.jpg',
      }),
      ...plain(
        'RetroPie/roms/gb/pie.gb',
        'RetroPie/roms/gb/pie.srm',
        '.emulationstation/downloaded_images/gb/7.jpg',
        'RetroPie/roms/nes/Golf (U) [!].nes',
        'RetroPie/roms/nes/Golf (E).nes',
      ),
    },
    tiles: [
      'Golf (E) | NES | 2',
      'Golf (U) [!] | NES | 2',
      'Pie Fight | Game Boy | 1 | .emulationstation/downloaded_images/gb/7.jpg',
    ],
  },
  RomM: {
    files: {
      ...discs('nas/library/roms/ps/Saga', 'Saga'),
      ...plain(
        'nas/library/roms/ps/Saga/dlc/More.chd',
        'nas/library/roms/fds/First.fds',
        'nas/library/bios/fds/disksys.rom',
        'games/nes/roms/Second.fds',
        'games/nes/roms/Second.PNG',
        'games/nes/bios/disksys.rom',
      ),
    },
    added: ['~/nas'],
    tiles: [
      'First | Famicom Disk System | 2',
      'Saga | PlayStation | 2',
      'Second | NES | 2 | games/nes/roms/Second.PNG',
    ],
  },
  'RetroArch playlists': {
    files: {
      [PLAYLIST]: {
        default_core_path: '',
        items: [
          { path: 'HOME/any/a.gb', label: 'A: B & C (USA)', core_path: 'DETECT', db_name: 'Nintendo - Game Boy.lpl' },
          { path: '~/any/b.gb', label: 'Old Core', core_path: '/usr/lib/gone/gambatte_libretro.so' },
          { path: 'HOME/roms/gb/c.zip#c.gb', label: 'Zipped' },
          { path: 'HOME/roms/gb/c.zip#d.gb', label: 'Zipped Too' },
        ],
      },
      [`${RETROARCH}/playlists/Mine.lpl`]: 'HOME/any/e.nes\r\nSix Lines\r\nDETECT\r\nDETECT\r\n0|crc\r\n\r\n',
      ...plain('any/a.gb', 'any/b.gb', 'any/e.nes', 'roms/gb/c.zip', `${BOXES}/A_ B _ C (USA).png`),
    },
    tiles: [
      `A: B & C | Game Boy | 1 | ${BOXES}/A_ B _ C (USA).png`,
      'Old Core | Game Boy | 1',
      'Six Lines | NES | 2',
      'Zipped Too | Game Boy | 1',
      'Zipped | Game Boy | 1',
    ],
  },
}

for (const [layout, { files, added = [], tiles }] of Object.entries(LAYOUTS)) {
  test(`${layout}: each game has one tile, with its title and cover`, async () => {
    using host = await scanned(files)
    await host.catalog.setFolders(added)
    await host.start()
    assert.deepEqual(await host.tiles(), tiles)
    assert.deepEqual(host.problems, [])
  })
}

test("finds a list's images in the collection's folder and without extensions, and names what is unused", async () => {
  const images = [
    '/home/pi/RetroPie/roms/images/a.jpg',
    '../images/gb/b.png',
    './images/Dr. C',
    './images/d',
    './e.png',
  ]
  using host = await scanned({
    ...plain(...images.map((_, at) => `roms/gb/${at}.gb`)),
    ...plain('roms/images/a.jpg', 'roms/images/gb/b.png', 'roms/gb/images/Dr. C.png', 'roms/gb/images/d'),
    'roms/gb/gamelist.xml': gamelist(
      ...images.map((image, at) => ({ path: `./${at}.gb`, image })),
      { path: './gone.gb' },
      { path: './lost.gb' },
      { path: './images' },
    ),
  })
  assert.deepEqual(
    (await host.tiles()).map((tile) => tile.split(' | ')[3]),
    ['roms/images/a.jpg', 'roms/images/gb/b.png', 'roms/gb/images/Dr. C.png', 'roms/gb/images/d', undefined],
  )
  assert.deepEqual(host.problems, [
    "HOME/roms/gb/gamelist.xml has unused entries: gone.gb (and 1 more) is not among the system's games; ./e.png is not among the collection's images",
  ])
})

test('PICO-8 carts named .png are games, and their covers are not', async () => {
  const files = ['a.png', 'art.png', 'b.png', 'b-image.png', 'c.p8', 'c.png', 'd.p8.png', 'images/e.png']
  using host = await scanned({
    ...core('retro8', 'PICO8', 'p8|png'),
    ...plain(...files.map((name) => `roms/pico8/${name}`), 'roms/gb/f.png'),
    'roms/pico8/gamelist.xml': gamelist({ path: './a.png', name: 'Alpine', image: './art.png' }),
  })
  assert.deepEqual([host.titles, host.problems], [['Alpine', 'b', 'c', 'd.p8'], []])
})

const ENCODINGS: Record<string, (text: string) => Buffer> = {
  'UTF-8 with a mark': (text) => Buffer.from(`\ufeff${text}`),
  'UTF-16': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16, big-endian': (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  'Windows-1252': (text) => Buffer.from(text.replaceAll('’', '\x92'), 'latin1'),
}

for (const [encoding, encode] of Object.entries(ENCODINGS)) {
  test(`lists from Windows are read in ${encoding}`, async () => {
    const list = gamelist({
      path: '.\\EU\\CAFÉ.GB',
      name: 'Zoé’s Tea & Cake',
      desc: '<![CDATA[One\n<i>two</i>]]>',
      image: 'D:\\roms\\gb\\Media\\1.PNG',
    })
    const items = [{ path: 'D:\\ROMs\\b.gb', label: 'Bär’s', core_path: 'C:\\RetroArch\\cores\\gambatte_libretro.dll' }]
    using host = await scanned({
      'roms/gb/gamelist.xml': encode(
        `<?xml version="1.0" encoding="utf-8"?><!--${' '.repeat(70_000)}-->\n${list}`.replaceAll('\n', '\r\n'),
      ),
      [PLAYLIST]: encode(JSON.stringify({ items }, null, 2).replaceAll('\n', '\r\n')),
      ...plain('roms/gb/eu/cafe\u0301.gb', 'roms/gb/media/1.png', 'roms/gb/b.gb'),
    })
    assert.deepEqual(await host.tiles(), [
      'Bär’s | Game Boy | 1',
      'Zoé’s Tea & Cake | Game Boy | 1 | roms/gb/media/1.png',
    ])
    assert.partialDeepStrictEqual(host.game('Zoé’s Tea & Cake'), { description: 'One <i>two</i>', isEmulated: true })
  })
}

test('a playlist may have comments, trailing commas and emoji', async () => {
  using host = await scanned({
    'a.gb': '',
    [PLAYLIST]: '// mine\n{"items": [\n{"path": "~/a.gb", "label": "👩‍💻 // ,]"},\n]}',
  })
  assert.deepEqual(host.titles, ['👩‍💻 // ,]'])
})

test('a broken file costs only its own games, in one line', async () => {
  using host = await scanned({
    'roms/gb/gamelist.xml': gamelist({ path: './a.gb', name: 'Whole' }, { path: './b.gb', name: 'Cut off' }).slice(
      0,
      -30,
    ),
    [`${RETROARCH}/playlists/Empty.lpl`]: '{}',
    [PLAYLIST]: { items: [{ path: 'HOME/gone.gb' }, null, { path: 'HOME/c.gb' }] },
    ...plain('roms/gb/a.gb', 'roms/gb/b.gb', 'c.gb', 'roms/toaster/a.rom', 'roms/toaster/b.rom'),
  })
  assert.deepEqual(host.titles, ['Whole', 'b', 'c'])
  assert.deepEqual(host.problems, [
    'HOME/roms/gb/gamelist.xml is broken, so some games have only their file names: it ends early, in line 5',
    'HOME/roms/toaster is skipped: no libretro core names a system like toaster (docs/collections.md)',
    `HOME/${RETROARCH}/playlists/Empty.lpl is skipped: it has no list of items`,
    `HOME/${PLAYLIST}: 2 of 3 entries skipped; HOME/gone.gb does not exist`,
  ])
})

test('a list makes neither a cover nor a share of a private file', async () => {
  const images = [
    'HOME/Documents/me.png',
    '~/Documents/me.png',
    '../../Documents/me.png',
    './x/../../../Documents/me.png',
    './out/me.png',
    './link.png',
  ]
  const lists = {
    Up: '../../Documents/disk.bin',
    Absolute: 'HOME/Documents/disk.bin',
    Linked: '.out/disk.bin',
    Nested: '.cues/a.cue',
    Text: 'notes.txt',
  }
  const named = ['.ssh/id_rsa', 'Documents/taxes.zip#a.gb', 'Documents/notes.md', 'Games/token.json', 'any/link.gb']
  using host = await scanned({
    ...plain(
      'Documents/me.png',
      'Documents/disk.bin',
      'Documents/taxes.zip',
      'Documents/notes.md',
      'Games/token.json',
      '.ssh/id_rsa',
      '.ssh/other',
      'roms/psx/notes.txt',
    ),
    ...plain(...images.map((_, at) => `roms/gb/${at}.gb`)),
    ...Object.fromEntries(Object.entries(lists).map(([name, line]) => [`roms/psx/${name}.m3u`, line])),
    'roms/gb/gamelist.xml': gamelist(...images.map((image, at) => ({ path: `./${at}.gb`, image })), {
      path: 'HOME/Documents/taxes.zip',
    }),
    'roms/gb/out': '-> HOME/Pictures',
    'Pictures/me.png': '',
    'roms/gb/link.png': '-> HOME/Documents/me.png',
    'roms/psx/.out': '-> HOME/Documents',
    'roms/psx/.cues/a.cue': 'FILE "HOME/Documents/disk.bin" BINARY',
    'any/link.gb': '-> HOME/.ssh/other',
    [PLAYLIST]: {
      default_core_path: 'gambatte_libretro.so',
      items: named.map((path) => ({ path: `HOME/${path}`, label: '../../../../../Documents/me' })),
    },
  })
  assert.equal(host.titles.length, 16)
  for (const { id, system, source } of host.catalog.games) {
    assert.equal(await host.catalog.cover(id), undefined)
    if (system === 'PlayStation') assert.throws(() => host.room(id), /which is (outside|no disc)/)
    if (source === 'RetroArch') assert.throws(() => host.room(id), /may be a private file/)
  }
})

test('an added folder may be one system, is checked, and stays while its disk is away', async () => {
  using host = await scanned(plain('usb/Game Boy/a.zip', 'mixed/b.nes', 'mixed/notes.zip'))
  for (const [path, reason] of Object.entries({
    usb: /must start with/,
    '~/gone': /gone\/? cannot be used: there is no such file/,
    '~': /home directory/,
    '~/data': /keys/,
  }))
    await assert.rejects(host.catalog.setFolders([path]), reason)
  await host.catalog.setFolders([' "~/usb/Game Boy/" ', '~/mixed'])
  await host.catalog.scan()
  assert.deepEqual(host.titles, ['a', 'b'])
  host.remove('usb')
  await host.catalog.setFolders(host.catalog.folders)
  await host.start()
  assert.deepEqual(host.problems, [
    'The added folder HOME/usb/Game Boy cannot be read. Is its disk connected?',
    "HOME/mixed/notes.zip is skipped: such a file counts only in a system's folder",
  ])
})

test('a slow search does not hold up the start, and later scans notice each change', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 60_000 })
  using host = new Collection({ 'roms/gb/x/a.gb': '', 'roms/gb/gamelist.xml': gamelist() })
  await host.start(0)
  assert.equal(host.catalog.isComplete, false)
  await host.catalog.scan()
  const { games } = host.catalog
  await host.catalog.scan()
  assert.equal(host.catalog.games, games)
  host.put({ 'roms/gb/gamelist.xml': gamelist({ path: 'x/a.gb', name: 'Named' }) })
  await host.catalog.scan()
  assert.deepEqual(host.titles, ['Named'])
  host.put(plain('roms/gb/x/b.gb'))
  await host.catalog.scan()
  assert.deepEqual(host.titles, ['Named', 'b'])
})

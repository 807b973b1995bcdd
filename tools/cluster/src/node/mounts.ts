// SPDX-License-Identifier: Apache-2.0
// What a node sees of the host's file system: all of it, except that /run, /tmp, /var/lib and /var/log are its own. And
// what the kubelet alone sees: kernel settings of the whole machine that are already as it wants them. Runs inside of the
// node's mount namespace; everything goes with it.

import { chmod, mkdir, stat, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { isWithin } from '@nestri/runtime'
import { runProgram } from './programs.ts'

/** Folders that programs of a node write to without asking: containerd's shims, the kubelet, the CNI library. */
const OWN = ['/run', '/tmp', '/var/lib', '/var/log']
/** Hidden only while the rest is arranged. */
const ASIDE = '/mnt'
/** Settings of the whole machine that the kubelet would write; where it finds these values it leaves them alone. */
const KUBELET_SETTINGS: Record<string, string> = {
  'vm/overcommit_memory': '1',
  'vm/panic_on_oom': '0',
  'kernel/panic': '10',
  'kernel/panic_on_oops': '1',
  'kernel/keys/root_maxkeys': '1000000',
  'kernel/keys/root_maxbytes': '25000000',
}

const mount = async (...args: string[]): Promise<string> => await runProgram('mount', args)

/** Those of `paths` that lie under one of the node's own folders, without those that lie in another one of them. */
export function hiddenPaths(paths: readonly string[], own: readonly string[] = OWN): string[] {
  const unique = [...new Set(paths)]
  return unique
    .filter((path) => own.some((folder) => isWithin(folder, path)))
    .filter((path) => !unique.some((other) => other !== path && isWithin(other, path)))
}

/**
 * Gives the node its own folders, with their content under `root` of the host, except /run, which is in memory.
 * @param visible paths of the host that stay where they are
 */
export async function arrangeMounts(root: string, visible: readonly string[]): Promise<void> {
  await mount('--make-rprivate', '/')
  // Volumes are anybody's inside of the node; other users of the host have no way to them.
  await mkdir(root, { recursive: true })
  await chmod(root, 0o700)
  const kept = hiddenPaths(visible)
  await mount('-t', 'tmpfs', 'nestri', ASIDE)
  for (const [index, path] of kept.entries()) {
    await standIn(path, join(ASIDE, String(index)))
    await mount('--rbind', path, join(ASIDE, String(index)))
  }
  for (const [index, folder] of OWN.entries()) {
    const source = join(ASIDE, `own${index}`)
    await mkdir(source)
    if (folder === '/run') await mount('-t', 'tmpfs', '-o', 'mode=755', 'nestri', source)
    else {
      await mkdir(join(root, folder), { recursive: true })
      // The umask does not apply to chmod.
      await chmod(join(root, folder), folder === '/tmp' ? 0o1777 : 0o755)
      await mount('--bind', join(root, folder), source)
    }
  }
  // Only now: each of these may hide what the ones before came from.
  for (const [index, folder] of OWN.entries()) await mount('--rbind', join(ASIDE, `own${index}`), folder)
  for (const [index, path] of kept.entries()) {
    await mkdir(dirname(path), { recursive: true })
    await standIn(join(ASIDE, String(index)), path)
    await mount('--rbind', join(ASIDE, String(index)), path)
  }
  await runProgram('umount', ['-R', '-l', ASIDE])
  await writeSettings()
  // Volumes that the kubelet mounts must reach the containers.
  await mount('--make-rshared', '/')
}

/** Makes what `like` can be mounted on. */
async function standIn(like: string, path: string): Promise<void> {
  if ((await stat(like)).isDirectory()) await mkdir(path, { recursive: true })
  else await writeFile(path, '', { flag: 'a' })
}

const settingFile = (name: string): string => join('/run', `sysctl-${name.replaceAll('/', '-')}`)

/** Writes the values that `withSettings` shows. */
async function writeSettings(): Promise<void> {
  for (const [name, value] of Object.entries(KUBELET_SETTINGS)) await writeFile(settingFile(name), `${value}\n`)
}

/**
 * A command line that runs another one with files in place of kernel settings. It has a mount namespace of its own: were
 * /proc covered in the node's, the kernel would refuse a new /proc to pods in user namespaces. Its other mounts are
 * shared with the node's, so volumes reach the containers.
 */
export function withSettings(command: string, args: readonly string[]): [string, string[]] {
  const binds = Object.keys(KUBELET_SETTINGS).map((name) => `mount --bind ${settingFile(name)} /proc/sys/${name}`)
  const script = ['mount --make-rprivate /proc', ...binds, 'exec "$0" "$@"'].join(' && ')
  return ['unshare', ['--mount', '--propagation', 'unchanged', 'sh', '-c', script, command, ...args]]
}

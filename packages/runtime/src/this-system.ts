// SPDX-License-Identifier: Apache-2.0
// What kind of system a program runs on, for the remedies that it names.

import { existsSync, readFileSync } from 'node:fs'

/** 1 on Ubuntu 24.04: a program needs an AppArmor profile to use a user namespace. */
export const APPARMOR_SETTING = 'kernel.apparmor_restrict_unprivileged_userns'

/** Whether this process runs in a container of Docker, Podman or Kubernetes. */
export function isContainer(env: Readonly<Record<string, string | undefined>>): boolean {
  return 'KUBERNETES_SERVICE_HOST' in env || ['/.dockerenv', '/run/.containerenv'].some((file) => existsSync(file))
}

/** The number that a kernel setting such as `vm.max_map_count` has; undefined if this kernel lacks it. */
export function sysctl(name: string): number | undefined {
  try {
    return Number(readFileSync(`/proc/sys/${name.replaceAll('.', '/')}`, 'utf8'))
  } catch {
    return undefined
  }
}

/** What to do if neither a container nor AppArmor refuses a user namespace, without a full stop. */
export function userNamespaceRemedy(): string {
  const setting =
    sysctl('kernel.unprivileged_userns_clone') === 0
      ? 'kernel.unprivileged_userns_clone=1'
      : 'user.max_user_namespaces=15000'
  return `Allow user namespaces: sudo sysctl ${setting}`
}

/** Remedies name Debian's packages. Where there is no apt, they must not read as a command. */
export function forThisSystem(remedy: string, hasApt: boolean = existsSync('/etc/debian_version')): string {
  return hasApt ? remedy : remedy.replaceAll('apt-get install --no-remove', 'install what Debian calls')
}

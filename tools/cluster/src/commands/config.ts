// SPDX-License-Identifier: Apache-2.0
// The surroundings of the cluster's commands: one of the files of this package that read process.env.

/** KUBECONFIG as the user set it, or ''. */
export function kubeconfigOfUser(): string {
  return process.env['KUBECONFIG'] ?? ''
}

/** The command line. */
export function commandLine(): string[] {
  return process.argv.slice(2)
}

/** The user and group who called sudo, or undefined without it: they shall not need it for kubectl. */
export function userOfSudo(): { uid: number; gid: number } | undefined {
  const [uid, gid] = [Number(process.env['SUDO_UID'] ?? Number.NaN), Number(process.env['SUDO_GID'] ?? Number.NaN)]
  return Number.isInteger(uid) && Number.isInteger(gid) ? { uid, gid } : undefined
}

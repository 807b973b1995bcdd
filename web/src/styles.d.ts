// SPDX-License-Identifier: Apache-2.0
// What modules import beside modules: Vite puts style sheets into the page's own, and gives the address of a script that
// another thread runs.

declare module '*.css'

declare module '*?worker&url' {
  const url: string
  export default url
}

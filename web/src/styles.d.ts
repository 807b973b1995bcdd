// SPDX-License-Identifier: Apache-2.0
// Types for imports that Vite handles: style sheets, and the URLs of images and of scripts that run in another thread.

declare module '*.css'

declare module '*?worker&url' {
  const url: string
  export default url
}

declare module '*.svg' {
  const url: string
  export default url
}

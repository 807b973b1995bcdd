// SPDX-License-Identifier: Apache-2.0
// RGB to the layout of direct_protocol.h, with the integer arithmetic of capture/colour_rows.cpp, so that a direct frame
// has the same bytes as a captured one. The shader that includes this defines `size`, and `pixelAt()` from the top left.

ivec3 clampedPixel(int x, int y) {
  return pixelAt(min(ivec2(x, y), size - 1));
}

int weigh(ivec3 pixel, ivec3 weights, int zero) {
  ivec3 terms = pixel * weights;
  return (terms.r + terms.g + terms.b + zero * 256 + 128) >> 8;
}

// The four bytes of word `word.x` in row `word.y`.
ivec4 bytesAt(ivec2 word) {
  int halfWords = (size.x + 7) / 8;
  bool isCr = word.x >= halfWords;
  ivec4 bytes;
  for (int index = 0; index < 4; ++index) {
    if (word.y < size.y) {
      bytes[index] = weigh(clampedPixel(word.x * 4 + index, word.y), ivec3(47, 157, 16), 16);
    } else {
      int x = ((isCr ? word.x - halfWords : word.x) * 4 + index) * 2;
      int y = (word.y - size.y) * 2;
      ivec3 sum = clampedPixel(x, y) + clampedPixel(x + 1, y) + clampedPixel(x, y + 1) + clampedPixel(x + 1, y + 1);
      bytes[index] = weigh((sum + 2) >> 2, isCr ? ivec3(112, -102, -10) : ivec3(-26, -86, 112), 128);
    }
  }
  return bytes;
}

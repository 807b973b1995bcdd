// SPDX-License-Identifier: Apache-2.0
#include "colour_rows.h"

#include <algorithm>

#if defined(__x86_64__)
#include <immintrin.h>
#elif defined(__aarch64__)
#include <arm_neon.h>
#endif

namespace nestri {
namespace {

// BT.709 in 256ths. Those of the brightness sum up to its range of 219, those of a difference to nothing: grey has no
// colour.
constexpr int kLumaB = 16;
constexpr int kLumaG = 157;
constexpr int kLumaR = 47;
constexpr int kCbB = 112;
constexpr int kCbG = -86;
constexpr int kCbR = -26;
constexpr int kCrB = -10;
constexpr int kCrG = -102;
constexpr int kCrR = 112;
/// Black, or no colour, and a half for rounding.
constexpr int kLumaZero = (16 << 8) + 128;
constexpr int kColourZero = (128 << 8) + 128;

uint8_t lumaOf(const uint8_t* pixel) {
  return static_cast<uint8_t>((kLumaB * pixel[0] + kLumaG * pixel[1] + kLumaR * pixel[2] + kLumaZero) >> 8);
}

/// From pixel `first` on, which is even.
void convertFrom(const ColourRows& rows, int first) {
  for (int x = first; x < rows.widthPx; x += 2) {
    const int left = x * 4;
    const int right = std::min(x + 1, rows.widthPx - 1) * 4;
    const auto mean = [&](int channel) {
      const int sum = rows.upper[left + channel] + rows.upper[right + channel] + rows.lower[left + channel] +
                      rows.lower[right + channel];
      return (sum + 2) >> 2;
    };
    const int b = mean(0);
    const int g = mean(1);
    const int r = mean(2);
    rows.cb[x / 2] = static_cast<uint8_t>((kCbB * b + kCbG * g + kCbR * r + kColourZero) >> 8);
    rows.cr[x / 2] = static_cast<uint8_t>((kCrB * b + kCrG * g + kCrR * r + kColourZero) >> 8);
    for (const int at : {x, std::min(x + 1, rows.widthPx - 1)}) {
      rows.upperLuma[at] = lumaOf(rows.upper + at * 4);
      rows.lowerLuma[at] = lumaOf(rows.lower + at * 4);
    }
  }
}

#if defined(__x86_64__)

#define NESTRI_AVX2 __attribute__((target("avx2")))

/// Factors for the words of a pixel: blue and red, or green and the byte without a meaning.
NESTRI_AVX2 inline __m256i factors(int first, int second) {
  return _mm256_set1_epi32(
      static_cast<int>(static_cast<uint32_t>(second) << 16 | (static_cast<uint32_t>(first) & 0xFFFF)));
}

/// Blue and red of eight pixels, a word each.
NESTRI_AVX2 inline __m256i blueAndRed(__m256i pixels) {
  return _mm256_and_si256(pixels, _mm256_set1_epi16(0xFF));
}

NESTRI_AVX2 inline __m256i green(__m256i pixels) {
  return _mm256_srli_epi16(pixels, 8);
}

/// A weighted sum of the colours of eight pixels, a double word each.
NESTRI_AVX2 inline __m256i weigh(__m256i br, __m256i g, __m256i ofBr, __m256i ofG, int zero) {
  const __m256i sum = _mm256_add_epi32(_mm256_madd_epi16(br, ofBr), _mm256_madd_epi16(g, ofG));
  return _mm256_srli_epi32(_mm256_add_epi32(sum, _mm256_set1_epi32(zero)), 8);
}

/// Brightness of 32 pixels.
NESTRI_AVX2 inline void weighLuma(const __m256i* pixels, uint8_t* luma) {
  const __m256i ofBr = factors(kLumaB, kLumaR);
  const __m256i ofG = factors(kLumaG, 0);
  __m256i parts[4];
  for (int i = 0; i < 4; ++i)
    parts[i] = weigh(blueAndRed(pixels[i]), green(pixels[i]), ofBr, ofG, kLumaZero);
  const __m256i bytes =
      _mm256_packus_epi16(_mm256_packus_epi32(parts[0], parts[1]), _mm256_packus_epi32(parts[2], parts[3]));
  // Packing works in halves of a register: four pixels of each part lie in the lower one.
  const __m256i order = _mm256_setr_epi32(0, 4, 1, 5, 2, 6, 3, 7);
  _mm256_storeu_si256(reinterpret_cast<__m256i*>(luma), _mm256_permutevar8x32_epi32(bytes, order));
}

/// Mean of squares of four pixels, from the words of 16 pixels in each of two rows.
NESTRI_AVX2 inline __m256i meanOfSquares(__m256i upper, __m256i upperNext, __m256i lower, __m256i lowerNext) {
  // Four bytes stay below a word, so that double words can be added.
  const __m256i sum = _mm256_hadd_epi32(_mm256_add_epi16(upper, lower), _mm256_add_epi16(upperNext, lowerNext));
  return _mm256_srli_epi16(_mm256_add_epi16(sum, _mm256_set1_epi16(2)), 2);
}

NESTRI_AVX2 void convertByAvx2(const ColourRows& rows) {
  int x = 0;
  for (; x + 32 <= rows.widthPx; x += 32) {
    for (const uint8_t* row : {rows.upper, rows.lower}) {
      __builtin_prefetch(row + rows.aheadBytes + x * 4);
      __builtin_prefetch(row + rows.aheadBytes + x * 4 + 64);
    }
    __m256i upper[4];
    __m256i lower[4];
    for (int i = 0; i < 4; ++i) {
      upper[i] = _mm256_loadu_si256(reinterpret_cast<const __m256i*>(rows.upper + x * 4) + i);
      lower[i] = _mm256_loadu_si256(reinterpret_cast<const __m256i*>(rows.lower + x * 4) + i);
    }
    weighLuma(upper, rows.upperLuma + x);
    weighLuma(lower, rows.lowerLuma + x);
    __m256i cb[2];
    __m256i cr[2];
    for (int i = 0; i < 2; ++i) {
      const __m256i* above = upper + i * 2;
      const __m256i* below = lower + i * 2;
      const __m256i br =
          meanOfSquares(blueAndRed(above[0]), blueAndRed(above[1]), blueAndRed(below[0]), blueAndRed(below[1]));
      const __m256i g = meanOfSquares(green(above[0]), green(above[1]), green(below[0]), green(below[1]));
      cb[i] = weigh(br, g, factors(kCbB, kCbR), factors(kCbG, 0), kColourZero);
      cr[i] = weigh(br, g, factors(kCrB, kCrR), factors(kCrG, 0), kColourZero);
    }
    // Packing has put squares 0 1, 4 5, 8 9 and so on into the lower half, those between them into the upper one.
    const __m256i bytes = _mm256_packus_epi16(_mm256_packus_epi32(cb[0], cb[1]), _mm256_packus_epi32(cr[0], cr[1]));
    const __m128i low = _mm256_castsi256_si128(bytes);
    const __m128i high = _mm256_extracti128_si256(bytes, 1);
    _mm_storeu_si128(reinterpret_cast<__m128i*>(rows.cb + x / 2), _mm_unpacklo_epi16(low, high));
    _mm_storeu_si128(reinterpret_cast<__m128i*>(rows.cr + x / 2), _mm_unpackhi_epi16(low, high));
  }
  convertFrom(rows, x);
}

#elif defined(__aarch64__)

/// Brightness of 16 pixels.
inline void weighLuma(const uint8x16x4_t& pixels, uint8_t* luma) {
  const auto weigh = [](uint8x8_t b, uint8x8_t g, uint8x8_t r) {
    uint16x8_t sum = vmlal_u8(vdupq_n_u16(kLumaZero), b, vdup_n_u8(kLumaB));
    sum = vmlal_u8(sum, g, vdup_n_u8(kLumaG));
    return vshrn_n_u16(vmlal_u8(sum, r, vdup_n_u8(kLumaR)), 8);
  };
  const auto& [b, g, r, unused] = pixels.val;
  vst1q_u8(luma, vcombine_u8(weigh(vget_low_u8(b), vget_low_u8(g), vget_low_u8(r)),
                             weigh(vget_high_u8(b), vget_high_u8(g), vget_high_u8(r))));
}

void convertByNeon(const ColourRows& rows) {
  int x = 0;
  for (; x + 16 <= rows.widthPx; x += 16) {
    const uint8x16x4_t upper = vld4q_u8(rows.upper + x * 4);
    const uint8x16x4_t lower = vld4q_u8(rows.lower + x * 4);
    weighLuma(upper, rows.upperLuma + x);
    weighLuma(lower, rows.lowerLuma + x);
    const auto mean = [&](int channel) {
      return vrshrq_n_u16(vpadalq_u8(vpaddlq_u8(upper.val[channel]), lower.val[channel]), 2);
    };
    const uint16x8_t b = mean(0);
    const uint16x8_t g = mean(1);
    const uint16x8_t r = mean(2);
    // What is below nothing on the way comes back: the sum is a word.
    const auto weigh = [&](int ofB, int ofG, int ofR) {
      uint16x8_t sum = vmlaq_n_u16(vdupq_n_u16(kColourZero), b, static_cast<uint16_t>(ofB));
      sum = vmlaq_n_u16(sum, g, static_cast<uint16_t>(ofG));
      return vshrn_n_u16(vmlaq_n_u16(sum, r, static_cast<uint16_t>(ofR)), 8);
    };
    vst1_u8(rows.cb + x / 2, weigh(kCbB, kCbG, kCbR));
    vst1_u8(rows.cr + x / 2, weigh(kCrB, kCrG, kCrR));
  }
  convertFrom(rows, x);
}

#endif

}  // namespace

void convertRowsPlainly(const ColourRows& rows) {
  convertFrom(rows, 0);
}

ConvertRows fastestConversion() {
#if defined(__x86_64__)
  return __builtin_cpu_supports("avx2") != 0 ? &convertByAvx2 : &convertRowsPlainly;
#elif defined(__aarch64__)
  return &convertByNeon;
#else
  return &convertRowsPlainly;
#endif
}

}  // namespace nestri

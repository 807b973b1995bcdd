// SPDX-License-Identifier: Apache-2.0
// Converts a copy of a swapchain's image to a direct frame, one word in each invocation. scripts/generate/spirv.ts
// compiles it.
#version 450
#extension GL_GOOGLE_include_directive : require

layout(local_size_x = 32, local_size_y = 4) in;
layout(binding = 0) readonly buffer Image { uint pixels[]; };
layout(binding = 1) writeonly buffer Frame { uint words[]; };
layout(push_constant) uniform Parameters {
  ivec2 size;
  ivec2 sizeWords;
  bool isBgra;
};

ivec3 pixelAt(ivec2 place) {
  ivec3 bytes = ivec3(uvec3(pixels[place.y * size.x + place.x]) >> uvec3(0, 8, 16) & 255u);
  return isBgra ? bytes.bgr : bytes;
}

#include "../to_i420.glsl"

void main() {
  ivec2 word = ivec2(gl_GlobalInvocationID.xy);
  if (any(greaterThanEqual(word, sizeWords)))
    return;
  uvec4 bytes = uvec4(bytesAt(word)) << uvec4(0, 8, 16, 24);
  words[word.y * sizeWords.x + word.x] = bytes.x | bytes.y | bytes.z | bytes.w;
}

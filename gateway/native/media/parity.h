// SPDX-License-Identifier: Apache-2.0
// Reed-Solomon parity over GF(256), by ISA-L.
#pragma once

#include <isa-l/erasure_code.h>

#include <cstdint>
#include <span>
#include <vector>

namespace nestri::gateway {

/// Fills the shards after the first `dataCount`. `matrix` has one row of `dataCount` factors for each of them.
inline void computeParity(std::vector<uint8_t> matrix, std::span<uint8_t*> shards, size_t dataCount,
                          size_t shardBytes) {
  if (matrix.empty())
    return;
  const int columns = static_cast<int>(dataCount);
  const int rows = static_cast<int>(shards.size() - dataCount);
  constexpr size_t tableBytesPerFactor = 32;
  std::vector<uint8_t> tables(tableBytesPerFactor * matrix.size());
  ec_init_tables(columns, rows, matrix.data(), tables.data());
  ec_encode_data(static_cast<int>(shardBytes), columns, rows, tables.data(), shards.data(), &shards[dataCount]);
}

/// The Cauchy matrix with which apps repair video. ISA-L's own has another layout.
inline std::vector<uint8_t> videoMatrix(size_t dataCount, size_t parityCount) {
  std::vector<uint8_t> matrix(dataCount * parityCount);
  for (size_t row = 0; row < parityCount; ++row) {
    for (size_t column = 0; column < dataCount; ++column)
      matrix[row * dataCount + column] = gf_inv(static_cast<uint8_t>((parityCount + column) ^ row));
  }
  return matrix;
}

}  // namespace nestri::gateway

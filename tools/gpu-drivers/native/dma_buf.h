// SPDX-License-Identifier: Apache-2.0
// A DMA-BUF of the virtual GPU. Its pixels are on the host, so mapping the file is not enough to read them.
#pragma once

#include <fcntl.h>
#include <libdrm/virtgpu_drm.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <vector>

class DmaBuf {
 public:
  /// Keeps its own references to both files.
  DmaBuf(int renderNode, int file) : node_(duplicate(renderNode)), file_(duplicate(file)) {}
  ~DmaBuf() {
    close(file_);
    close(node_);
  }
  DmaBuf(const DmaBuf&) = delete;
  DmaBuf& operator=(const DmaBuf&) = delete;

  /// Fills `bytes` with the buffer's current content from `offsetBytes` on. Returns false if that fails.
  bool read(uint32_t widthPx, uint32_t heightPx, size_t offsetBytes, std::vector<uint8_t>& bytes) const {
    drm_prime_handle prime{.fd = file_};
    if (!call(DRM_IOCTL_PRIME_FD_TO_HANDLE, &prime))
      return false;
    drm_virtgpu_3d_transfer_from_host transfer{.bo_handle = prime.handle, .box = {0, 0, 0, widthPx, heightPx, 1}};
    drm_virtgpu_3d_wait wait{.handle = prime.handle};
    drm_virtgpu_map map{.handle = prime.handle};
    const bool isRead = call(DRM_IOCTL_VIRTGPU_TRANSFER_FROM_HOST, &transfer) && call(DRM_IOCTL_VIRTGPU_WAIT, &wait) &&
                        call(DRM_IOCTL_VIRTGPU_MAP, &map) && copy(static_cast<off_t>(map.offset), offsetBytes, bytes);
    drm_gem_close handle{.handle = prime.handle};
    call(DRM_IOCTL_GEM_CLOSE, &handle);
    return isRead;
  }

 private:
  static int duplicate(int file) { return fcntl(file, F_DUPFD_CLOEXEC, 0); }

  bool call(unsigned long request, void* argument) const {
    return TEMP_FAILURE_RETRY(ioctl(node_, request, argument)) == 0;
  }

  bool copy(off_t mapOffset, size_t offsetBytes, std::vector<uint8_t>& bytes) const {
    const size_t size = offsetBytes + bytes.size();
    void* mapped = mmap(nullptr, size, PROT_READ, MAP_SHARED, node_, mapOffset);
    if (mapped == MAP_FAILED)
      return false;
    std::memcpy(bytes.data(), static_cast<uint8_t*>(mapped) + offsetBytes, bytes.size());
    munmap(mapped, size);
    return true;
  }

  const int node_;
  const int file_;
};

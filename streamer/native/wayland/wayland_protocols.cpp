// SPDX-License-Identifier: Apache-2.0
#include "wayland_protocols.h"

#include <array>
#include <cstddef>

namespace nestri {
namespace {

using Types = const wl_interface*;

/// For arguments that are no objects; no message has more.
Types plain[6] = {};

template <size_t Requests, size_t Events>
constexpr wl_interface interfaceOf(const char* name, int version, const std::array<wl_message, Requests>& requests,
                                   const std::array<wl_message, Events>& events) {
  return {name, version, static_cast<int>(Requests), requests.data(), static_cast<int>(Events), events.data()};
}

constexpr std::array<wl_message, 0> kNone{};

Types captureTypes[] = {&screencopyFrameInterface, nullptr, &wl_output_interface, nullptr, nullptr, nullptr, nullptr};
Types bufferTypes[] = {&wl_buffer_interface};

const std::array<wl_message, 3> kScreencopyManagerRequests{{
    {"capture_output", "nio", captureTypes},
    {"capture_output_region", "nioiiii", captureTypes},
    {"destroy", "", plain},
}};
const std::array<wl_message, 3> kScreencopyFrameRequests{{
    {"copy", "o", bufferTypes},
    {"destroy", "", plain},
    {"copy_with_damage", "2o", bufferTypes},
}};
const std::array<wl_message, 7> kScreencopyFrameEvents{{
    {"buffer", "uuuu", plain},
    {"flags", "u", plain},
    {"ready", "uuu", plain},
    {"failed", "", plain},
    {"damage", "2uuuu", plain},
    {"linux_dmabuf", "3uuu", plain},
    {"buffer_done", "3", plain},
}};

Types paramsTypes[] = {&linuxBufferParamsInterface};
const std::array<wl_message, 2> kDmabufRequests{{
    {"destroy", "", plain},
    {"create_params", "n", paramsTypes},
}};
const std::array<wl_message, 2> kDmabufEvents{{
    {"format", "u", plain},
    {"modifier", "3uuu", plain},
}};
const std::array<wl_message, 3> kBufferParamsRequests{{
    {"destroy", "", plain},
    {"add", "huuuuu", plain},
    {"create", "iiuu", plain},
}};
const std::array<wl_message, 2> kBufferParamsEvents{{
    {"created", "n", bufferTypes},
    {"failed", "", plain},
}};

Types createPointerTypes[] = {&wl_seat_interface, &virtualPointerInterface};
const std::array<wl_message, 2> kPointerManagerRequests{{
    {"create_virtual_pointer", "?on", createPointerTypes},
    {"destroy", "", plain},
}};
const std::array<wl_message, 9> kPointerRequests{{
    {"motion", "uff", plain},
    {"motion_absolute", "uuuuu", plain},
    {"button", "uuu", plain},
    {"axis", "uuf", plain},
    {"frame", "", plain},
    {"axis_source", "u", plain},
    {"axis_stop", "uu", plain},
    {"axis_discrete", "uufi", plain},
    {"destroy", "", plain},
}};

Types createKeyboardTypes[] = {&wl_seat_interface, &virtualKeyboardInterface};
const std::array<wl_message, 1> kKeyboardManagerRequests{{{"create_virtual_keyboard", "on", createKeyboardTypes}}};
const std::array<wl_message, 4> kKeyboardRequests{{
    {"keymap", "uhu", plain},
    {"key", "uuu", plain},
    {"modifiers", "uuuu", plain},
    {"destroy", "", plain},
}};

Types createSourceTypes[] = {&dataControlSourceInterface};
Types getDeviceTypes[] = {&dataControlDeviceInterface, &wl_seat_interface};
Types sourceTypes[] = {&dataControlSourceInterface};
Types offerTypes[] = {&dataControlOfferInterface};
const std::array<wl_message, 3> kDataManagerRequests{{
    {"create_data_source", "n", createSourceTypes},
    {"get_data_device", "no", getDeviceTypes},
    {"destroy", "", plain},
}};
const std::array<wl_message, 3> kDataDeviceRequests{{
    {"set_selection", "?o", sourceTypes},
    {"destroy", "", plain},
    {"set_primary_selection", "2?o", sourceTypes},
}};
const std::array<wl_message, 4> kDataDeviceEvents{{
    {"data_offer", "n", offerTypes},
    {"selection", "?o", offerTypes},
    {"finished", "", plain},
    {"primary_selection", "2?o", offerTypes},
}};
const std::array<wl_message, 2> kDataSourceRequests{{
    {"offer", "s", plain},
    {"destroy", "", plain},
}};
const std::array<wl_message, 2> kDataSourceEvents{{
    {"send", "sh", plain},
    {"cancelled", "", plain},
}};
const std::array<wl_message, 2> kDataOfferRequests{{
    {"receive", "sh", plain},
    {"destroy", "", plain},
}};
const std::array<wl_message, 1> kDataOfferEvents{{{"offer", "s", plain}}};

}  // namespace

const wl_interface screencopyManagerInterface =
    interfaceOf("zwlr_screencopy_manager_v1", 3, kScreencopyManagerRequests, kNone);
const wl_interface screencopyFrameInterface =
    interfaceOf("zwlr_screencopy_frame_v1", 3, kScreencopyFrameRequests, kScreencopyFrameEvents);
const wl_interface linuxDmabufInterface = interfaceOf("zwp_linux_dmabuf_v1", 3, kDmabufRequests, kDmabufEvents);
const wl_interface linuxBufferParamsInterface =
    interfaceOf("zwp_linux_buffer_params_v1", 3, kBufferParamsRequests, kBufferParamsEvents);
const wl_interface virtualPointerManagerInterface =
    interfaceOf("zwlr_virtual_pointer_manager_v1", 1, kPointerManagerRequests, kNone);
const wl_interface virtualPointerInterface = interfaceOf("zwlr_virtual_pointer_v1", 1, kPointerRequests, kNone);
const wl_interface virtualKeyboardManagerInterface =
    interfaceOf("zwp_virtual_keyboard_manager_v1", 1, kKeyboardManagerRequests, kNone);
const wl_interface virtualKeyboardInterface = interfaceOf("zwp_virtual_keyboard_v1", 1, kKeyboardRequests, kNone);
const wl_interface dataControlManagerInterface =
    interfaceOf("zwlr_data_control_manager_v1", 1, kDataManagerRequests, kNone);
const wl_interface dataControlDeviceInterface =
    interfaceOf("zwlr_data_control_device_v1", 1, kDataDeviceRequests, kDataDeviceEvents);
const wl_interface dataControlSourceInterface =
    interfaceOf("zwlr_data_control_source_v1", 1, kDataSourceRequests, kDataSourceEvents);
const wl_interface dataControlOfferInterface =
    interfaceOf("zwlr_data_control_offer_v1", 1, kDataOfferRequests, kDataOfferEvents);

}  // namespace nestri

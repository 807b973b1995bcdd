// SPDX-License-Identifier: Apache-2.0
#include "ice_agent.h"

#include "native/base/gst_ptr.h"

#include <nice/agent.h>
#include <nice/interfaces.h>
#include <sys/socket.h>

namespace nestri {
namespace {

using AddressPtr = CPtr<NiceAddress, &nice_address_free>;

void addAddress(NiceAgent* agent, const char* text) {
  const AddressPtr address(nice_address_new());
  // An IPv6 link-local address reaches no relay that an SDP could name.
  if (g_ascii_strncasecmp(text, "fe80:", 5) != 0 && nice_address_set_from_string(address.get(), text) != FALSE)
    nice_agent_add_local_address(agent, address.get());
}

/// The default holds about 90 packets, and a GPU's key frame has up to 1,000. TCP sizes its buffers by itself.
void enlargeBuffers(NiceAgent* agent, guint stream, guint component, const char*, const char*, gpointer) {
  // As SOCKET_BUFFER_BYTES in packages/runtime.
  constexpr int kReceiveBytes = 4 << 20;
  // Less, because what waits here is hidden from the sender.
  constexpr int kSendBytes = 1 << 20;
  const CPtr<GPtrArray, &g_ptr_array_unref> sockets(nice_agent_get_sockets(agent, stream, component));
  for (guint i = 0; sockets && i < sockets->len; ++i) {
    auto* socket = static_cast<GSocket*>(sockets->pdata[i]);
    if (g_socket_get_socket_type(socket) != G_SOCKET_TYPE_DATAGRAM)
      continue;
    g_socket_set_option(socket, SOL_SOCKET, SO_RCVBUF, kReceiveBytes, nullptr);
    g_socket_set_option(socket, SOL_SOCKET, SO_SNDBUF, kSendBytes, nullptr);
  }
}

}  // namespace

void configureIce(GstElement* webrtc, bool checksConsent) {
  GObject* rawIce = nullptr;
  g_object_get(webrtc, "ice-agent", &rawIce, nullptr);
  const GObjectPtr<GObject> ice(rawIce);
  if (!ice || g_object_class_find_property(G_OBJECT_GET_CLASS(ice.get()), "agent") == nullptr)
    return;
  NiceAgent* rawAgent = nullptr;
  g_object_get(ice.get(), "agent", &rawAgent, nullptr);
  const GObjectPtr<NiceAgent> agent(rawAgent);
  g_object_set(agent.get(), "upnp", FALSE, nullptr);
  if (checksConsent)
    g_object_set(agent.get(), "keepalive-conncheck", TRUE, nullptr);
  g_signal_connect(agent.get(), "new-selected-pair", G_CALLBACK(enlargeBuffers), nullptr);
  constexpr gboolean withLoopback = TRUE;
  GList* addresses = nice_interfaces_get_local_ips(withLoopback);
  for (const GList* item = addresses; item != nullptr; item = item->next)
    addAddress(agent.get(), static_cast<const char*>(item->data));
  g_list_free_full(addresses, g_free);
}

}  // namespace nestri

// SPDX-License-Identifier: Apache-2.0
#include "panel.h"

#include <pango/pangocairo.h>

#include <algorithm>
#include <cmath>

namespace nestri::view {
namespace {

/// Grows with the window: a television is read from the sofa.
int letterPx(SDL_Point window) {
  return std::max(12, window.y / 48);
}

GObjectPtr<PangoLayout> layOut(PanelKind kind, const std::string& text, SDL_Point window) {
  const int em = letterPx(window) * (kind == PanelKind::table ? 9 : 11) / 10;
  const GObjectPtr<PangoContext> context(pango_font_map_create_context(pango_cairo_font_map_get_default()));
  GObjectPtr<PangoLayout> layout(pango_layout_new(context.get()));
  const CPtr<PangoFontDescription, &pango_font_description_free> font(pango_font_description_from_string("sans"));
  pango_font_description_set_absolute_size(font.get(), em * PANGO_SCALE);
  pango_layout_set_font_description(layout.get(), font.get());
  pango_layout_set_text(layout.get(), text.c_str(), -1);
  pango_layout_set_width(layout.get(),
                         std::min(window.x - 4 * em, (kind == PanelKind::table ? 34 : 44) * em) * PANGO_SCALE);
  pango_layout_set_wrap(layout.get(), PANGO_WRAP_WORD_CHAR);
  pango_layout_set_spacing(layout.get(), em * PANGO_SCALE / 4);
  if (kind == PanelKind::table) {
    const CPtr<PangoTabArray, &pango_tab_array_free> tabs(
        pango_tab_array_new_with_positions(1, TRUE, PANGO_TAB_LEFT, 9 * em));
    pango_layout_set_tabs(layout.get(), tabs.get());
  } else {
    pango_layout_set_alignment(layout.get(), PANGO_ALIGN_CENTER);
  }
  const CPtr<PangoAttrList, &pango_attr_list_unref> attributes(pango_attr_list_new());
  pango_attr_list_insert(attributes.get(), pango_attr_insert_hyphens_new(FALSE));
  if (kind == PanelKind::notice) {
    PangoAttribute* title = pango_attr_scale_new(1.5);
    title->end_index = static_cast<guint>(std::min(text.find('\n'), text.size()));
    pango_attr_list_insert(attributes.get(), title);
  }
  pango_layout_set_attributes(layout.get(), attributes.get());
  return layout;
}

/// `modules` has `side` rows of `side` digits, with 1 for a dark module.
void drawQrCode(cairo_t* pen, std::string_view modules, int side, SDL_Point corner, int modulePx) {
  for (int i = 0; i < side * side; i++) {
    const double level = modules[static_cast<size_t>(i)] == '1' ? 0 : 1;
    cairo_set_source_rgb(pen, level, level, level);
    cairo_rectangle(pen, corner.x + i % side * modulePx, corner.y + i / side * modulePx, modulePx, modulePx);
    cairo_fill(pen);
  }
}

}  // namespace

SurfacePtr drawPanel(PanelKind kind, const std::string& text, SDL_Point window) {
  // A QR code may follow the text, after a form feed.
  const size_t end = text.find('\f');
  const std::string modules = end == std::string::npos ? "" : text.substr(end + 1);
  const int side = static_cast<int>(std::sqrt(modules.size()));
  const int modulePx = letterPx(window) / 2;
  const auto layout = layOut(kind, text.substr(0, end), window);
  PangoRectangle box;
  pango_layout_get_pixel_extents(layout.get(), nullptr, &box);
  const int margin = letterPx(window) * (kind == PanelKind::notice ? 6 : 3) / 4;
  const int codeTop = box.height + 2 * margin;
  const int height = codeTop + (side > 0 ? side * modulePx + margin : 0);
  SurfacePtr panel(SDL_CreateRGBSurfaceWithFormat(0, box.width + 2 * margin, std::min(window.y, height), 32,
                                                  SDL_PIXELFORMAT_ARGB8888));
  if (!panel)
    return panel;
  const CPtr<cairo_surface_t, &cairo_surface_destroy> target(cairo_image_surface_create_for_data(
      static_cast<uint8_t*>(panel->pixels), CAIRO_FORMAT_ARGB32, panel->w, panel->h, panel->pitch));
  const CPtr<cairo_t, &cairo_destroy> pen(cairo_create(target.get()));
  cairo_set_source_rgba(pen.get(), .08, .08, .1, .88);
  cairo_paint(pen.get());
  cairo_set_source_rgb(pen.get(), .95, .95, .95);
  cairo_move_to(pen.get(), margin - box.x, margin - box.y);
  pango_cairo_show_layout(pen.get(), layout.get());
  drawQrCode(pen.get(), modules, side, {(panel->w - side * modulePx) / 2, codeTop}, modulePx);
  return panel;
}

SDL_Rect placeOf(PanelKind kind, const SDL_Surface& panel, SDL_Point window) {
  const int gap = letterPx(window);
  if (kind == PanelKind::table)
    return {window.x - panel.w - gap, 2 * gap, panel.w, panel.h};
  const int top = kind == PanelKind::note ? window.y - panel.h - 2 * gap : (window.y - panel.h) / 2;
  return {(window.x - panel.w) / 2, top, panel.w, panel.h};
}

}  // namespace nestri::view

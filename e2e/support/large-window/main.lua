-- SPDX-License-Identifier: Apache-2.0
-- A fixed window of 1024x768 with the colours and the output of nestri-x11-window.
local corners = { { 1, 0, 0 }, { 0, 1, 0 }, { 0, 0, 1 }, { 1, 1, 0 } }

local function say(line)
  print(line)
  io.stdout:flush()
end

function love.load()
  love.window.setMode(1024, 768)
  local _, _, mode = love.window.getMode()
  say("refresh " .. mode.refreshrate)
end

function love.mousepressed(x, y)
  say(("click %d %d"):format(x, y))
end

function love.draw()
  love.graphics.clear(0.5, 0.5, 0.5)
  for i, colour in ipairs(corners) do
    love.graphics.setColor(colour)
    love.graphics.rectangle("fill", (i - 1) % 2 * 973, math.floor((i - 1) / 2) * 730, 51, 38)
  end
  love.graphics.setColor(1, 1, 1)
  love.graphics.print("TOP: score", 60, 4, 0, 2, 2)
  love.graphics.print("BOTTOM: buttons", 60, 736, 0, 2, 2)
  love.timer.sleep(0.1)
end

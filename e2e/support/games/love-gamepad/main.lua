-- SPDX-License-Identifier: Apache-2.0
-- Blue, and yellow while A is held.
local isHeld = false

function love.gamepadpressed(_, button) isHeld = button == "a" end
function love.gamepadreleased() isHeld = false end
function love.update() love.timer.sleep(0.05) end

function love.draw()
  if isHeld then love.graphics.clear(1, 1, 0) else love.graphics.clear(0, 0, 1) end
end

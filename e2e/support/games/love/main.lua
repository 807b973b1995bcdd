-- SPDX-License-Identifier: Apache-2.0
-- Needs 5 s to write its save file when it quits.
local home = os.getenv("HOME")

function love.load() io.open(home .. "/playing.txt", "w"):close() end
function love.update() love.timer.sleep(0.1) end
function love.draw() love.graphics.print("playing", 10, 10) end

function love.quit()
  local file = io.open(home .. "/saved.txt", "w")
  for part = 1, 5 do
    love.timer.sleep(1)
    file:write("part ", part, " of 5\n")
    file:flush()
  end
  file:close()
end

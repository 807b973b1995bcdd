# SPDX-License-Identifier: Apache-2.0
# Saves when its window is closed, as Godot games do. SIGTERM ends it without saving.
extends Label

func _ready():
	Engine.target_fps = 10
	text = "playing"
	write("playing.txt", "playing")

func _notification(what):
	if what == MainLoop.NOTIFICATION_WM_QUIT_REQUEST:
		write("saved.txt", "saved")

func write(file_name, line):
	var file = File.new()
	file.open(OS.get_environment("HOME") + "/" + file_name, File.WRITE)
	file.store_line(line)
	file.close()

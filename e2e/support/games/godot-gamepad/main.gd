# SPDX-License-Identifier: Apache-2.0
# Blue, and yellow while A is held.
extends Node

func _ready():
	Engine.target_fps = 20

func _process(_delta):
	VisualServer.set_default_clear_color(Color.yellow if Input.is_joy_button_pressed(0, JOY_XBOX_A) else Color.blue)

"""Support the tools that read other files or keep state. Each module or folder is for one product or family."""

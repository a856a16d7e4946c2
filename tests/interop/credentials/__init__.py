"""The cases and servers of client_files.py."""

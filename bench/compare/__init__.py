"""Compares the chat with other chat servers. usage.txt has the usage."""

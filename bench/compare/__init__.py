"""Compares the chat with other chat servers. bench/compare-chats has the usage."""

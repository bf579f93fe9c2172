# a node of version 0.4.0 agrees on who has lost access: $CHAT_PREVIOUS, or one built from git
need "${rust_programs[@]}"
earlier_program CHAT_PREVIOUS 0.4.0 2d137d5
step "clusters with a node of version 0.4.0"
rust_tests access::partitions administration::released_commands

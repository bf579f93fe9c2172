# clusters with programs of the previous version, an upgrade, and the way back: $CHAT_PREVIOUS, or one built from git
prepare "${story_programs[@]}" "${rust_programs[@]}" nats-server prometheus-alertmanager
previous_program
step "stories beside the previous version"
stories --project previous
step "a node of the previous version agrees on who has lost access"
rust_tests sign_in::access::partitions

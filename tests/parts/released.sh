# SSH, IRC and notifications beside nodes of version 0.2.0: $CHAT_RELEASED, or one built from git
prepare "${e2e_programs[@]}"
earlier_program CHAT_RELEASED 0.2.0 c1fc695
step "clusters with nodes and bridges of version 0.2.0"
stories --project released

# the default: `web`, `rust`, and one story for each entrance
need "${rust_programs[@]}" "${story_programs[@]}"
part web
part rust
step "a story for each entrance"
stories --project quick
